// @ts-check
/// <reference lib="dom" />
/// <reference lib="dom.iterable" />
// Runs in the browser: refreshes the overview page, marks it as stale when that fails, and copies commands.
const REFRESH_MILLISECONDS = 10_000;
const TIMEOUT_MILLISECONDS = 10_000;
const STALE_MILLISECONDS = 30_000;

let refreshedAt = Date.now();
let isRefreshing = false;

async function refresh() {
  // A phone that wakes up still shows the page that it had before.
  if (Date.now() - refreshedAt > STALE_MILLISECONDS) markStale();
  if (isRefreshing) return;
  isRefreshing = true;
  const startedAt = Date.now();
  const request = new AbortController();
  const timer = setTimeout(() => request.abort(), TIMEOUT_MILLISECONDS);
  try {
    // `fetch` rejects a URL with credentials, which the page's own may have.
    const response = await fetch(location.origin + location.pathname, { signal: request.signal });
    show(new DOMParser().parseFromString(await response.text(), 'text/html'));
    refreshedAt = startedAt;
  } catch {
    markStale();
  } finally {
    clearTimeout(timer);
    isRefreshing = false;
  }
}

/** @param {Document} page */
function show(page) {
  const [current, next] = [document, page].map((each) => each.querySelector('main[data-stale]'));
  if (!current || !next) throw new Error('The answer is an error or a login page.');
  for (const { id } of current.querySelectorAll('details[open]'))
    page.getElementById(id)?.setAttribute('open', '');
  update(current, next);
  document.title = page.title;
}

/**
 * Replaces only the nodes that differ, so that the selection and the focus stay.
 * @param {ChildNode} current
 * @param {ChildNode} next
 */
function update(current, next) {
  const children = [...next.childNodes];
  if (current.cloneNode().isEqualNode(next.cloneNode()) && current.childNodes.length === children.length)
    children.forEach((child, index) => update(current.childNodes.item(index), child));
  else current.replaceWith(next);
}

function markStale() {
  const main = document.querySelector('main');
  if (!main) return;
  const { stale = '', unknown = '' } = main.dataset;
  main.classList.add('stale');
  document.getElementById('offline')?.removeAttribute('hidden');
  document.title = stale;
  for (const each of main.querySelectorAll('h1, .state'))
    each.textContent = each.matches('h1') ? stale : unknown;
}

/** @param {HTMLButtonElement} button */
function copyCommand(button) {
  const { previousElementSibling: code, textContent: label } = button;
  const { copied = '' } = button.dataset;
  if (!code) return;
  getSelection()?.selectAllChildren(code);
  // `navigator.clipboard` does not exist on plain HTTP. If this fails too, the command stays selected.
  if (!document.execCommand('copy') || label === copied) return;
  button.textContent = copied;
  setTimeout(() => (button.textContent = label), 2000);
}

document.addEventListener('click', ({ target }) => {
  if (target instanceof HTMLButtonElement) copyCommand(target);
});
document.addEventListener('visibilitychange', refresh);
for (const event of ['online', 'offline']) globalThis.addEventListener(event, refresh);
setInterval(refresh, REFRESH_MILLISECONDS);
