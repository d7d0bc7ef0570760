import { Browser, chromium } from 'playwright-core';
import { must } from '../../../scripts/command';

/** A chart as the browser shows it. */
export interface ShownPanel {
  readonly title: string;
  /** Names of its lines. */
  readonly legend: readonly string[];
}

/** The URL and credentials of a dashboard. */
export interface DashboardAccess {
  readonly url: string;
  readonly username: string;
  readonly password: string;
}

export async function launchChromium(): Promise<Browser> {
  const executablePath = process.env['CHROMIUM'] ?? (await must('sh', '-c', 'command -v chromium')).trim();
  return chromium.launch({
    executablePath,
    args: ['--disable-gpu', '--disable-quic', '--no-proxy-server'],
  });
}

/**
 * Opens the dashboard of `cluster` in headless Chromium, and saves a screenshot to the path `screenshot`.
 * Reads only the last `most` panels.
 */
export async function openDashboard(
  { url, ...httpCredentials }: DashboardAccess,
  cluster: string,
  screenshot: string,
  most = Infinity,
): Promise<readonly ShownPanel[]> {
  const browser = await launchChromium();
  try {
    // A panel asks for its data only while it is in view.
    const page = await browser.newPage({ httpCredentials, viewport: { width: 1500, height: 4000 } });
    page.setDefaultTimeout(120_000);
    await page.goto(`${url}&g0.range_input=5m`);
    await page
      .locator('.vm-predefined-panels-tabs__tab')
      .getByText(cluster, { exact: true })
      .dispatchEvent('click');
    // Only the first row is open at first.
    const closed = page.locator('.vm-predefined-dashboard-header:not(.vm-predefined-dashboard-header_open)');
    while ((await closed.count()) > 0) await closed.first().dispatchEvent('click');
    const panels = await page.locator('.vm-predefined-panel').all();
    const shown: ShownPanel[] = [];
    for (const panel of panels.slice(-most)) {
      const lines = panel.locator('.vm-legend-item');
      // A panel without data never gets a legend.
      await lines
        .first()
        .waitFor({ timeout: 30_000 })
        .catch(() => undefined);
      shown.push({
        title: await panel.locator('.vm-predefined-panel-header__title').innerText(),
        legend: await lines.allInnerTexts(),
      });
    }
    await page.locator('.vm-predefined-panels').screenshot({ path: screenshot });
    return shown;
  } finally {
    await browser.close();
  }
}
