import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueServerCertificate } from '../../lib/command/certificates/issue';
import { listScripts } from '../../lib/core/node/archive';

/** Sets up a fake clock that only `run` advances, and a DingTalk bot that responds with `answer`. */
const PROGRAM = `
import json, sys, tempfile, time
from pathlib import Path
import alerts, relay, relay_receivers
from relay_message import *
from relay_outbox import *
from relay_receivers import *

now, sent, answer = 1000.0, [], '{"errcode": 0}'
time.time = time.monotonic = lambda: now
def request(receiver, body=None, query=None):
    sent.append([now - 1000, body and body["text"]["content"].split(": ")[1].split("\\n")[0]])
    return answer
relay_receivers.request = request
folder = Path(tempfile.mkdtemp(dir="."))
def new_outbox(**settings):
    return Outbox(Receiver("dingtalk", "dingtalk", **settings), folder, lambda *_: None)
def alert(name, summary="", **labels):
    notes = {"summary": summary, "next": "npx cdktf-brokers status prod", "manual": "https://b/alerts.md#a"}
    labels = {"alertname": name, "cluster": "mq", **labels}
    return {"fingerprint": name, "labels": labels, "annotations": notes, "startsAt": "1970-01-01T00:01:00Z"}
EN = Sender("prod", "en")
DOWN, OTHER_DOWN = (alert(name, role="cause", severity="critical") for name in "AB")
OUTAGE = alert("C", role="outage", severity="critical")
def run(seconds, firing, muted=()):
    global now
    for _ in range(seconds):
        outbox.add(each for each in firing if each["fingerprint"] not in muted)
        outbox.compare({each["fingerprint"] for each in firing}, muted)
        if outbox.is_due():
            outbox.deliver(EN)
        now += 1
outbox = new_outbox()
*statements, last = sys.argv[1:]
exec("\\n".join(statements))
print(json.dumps(eval(last)))`;
const REJECTION = `answer = '{"errcode": 130101, "errmsg": "send too fast"}'`;

const cwd = mkdtempSync(join(tmpdir(), 'brokers-relay-'));
beforeAll(() => {
  for (const { name, text } of listScripts('monitoring'))
    writeFileSync(join(cwd, name.endsWith('.py') ? name : `${name}.py`), text);
});
afterAll(() => {
  rmSync(cwd, { recursive: true });
});

/**
 * Runs lines of Python against the scripts as they are installed on a host. Returns the last line's value.
 */
function evaluated(...lines: readonly string[]): unknown {
  return JSON.parse(execFileSync('python3', ['-c', PROGRAM, ...lines], { cwd, encoding: 'utf8' }));
}

describe('a message', () => {
  it('names state, host, time, command and pages in Chinese, the cause first', () => {
    const alerts = `[alert("A", "积压"), alert("B", "没有响应", host="mq-1", severity="critical", role="cause")]`;
    const next = [
      '开始时间：1970-01-01 08:01:00 UTC+8（已持续 5 分钟）',
      '下一步：npx cdktf-brokers status prod',
      'https://b/alerts.md#a',
    ];
    expect(
      evaluated(`Message(Sender("prod", "zh", "http://a/"), "firing", ${alerts}, now=360).lines(2048)`),
    ).toEqual([
      '[cdktf-brokers] 堆栈 prod：严重 mq 已降级, A',
      ...['', '[严重] 没有响应', '集群：mq', '主机：mq-1', ...next],
      ...['', '[警告] 积压', '集群：mq', ...next],
      ...['', '总览：http://a/'],
    ]);
  });

  it('leaves out a manual that is a file', () => {
    const lines = [
      'DOWN["annotations"]["manual"] = "node_modules/alerts.md#a"',
      'Message(EN, "firing", [DOWN]).lines(2048)[-1]',
    ];
    expect(evaluated(...lines)).toBe('Next: npx cdktf-brokers status prod');
  });

  it('treats a name as plain text on one line', () => {
    const message = String.raw`Message(EN, "firing", [alert("A", "@ALL <at>&[a](b) {0}\n\u202ex a@b")])`;
    expect(
      evaluated(`[chat_text(${message}, 2048, each).split("\\n")[2] for each in (for_robots, for_slack)]`),
    ).toEqual([
      '[WARNING] ＠ALL ‹at›&[a] (b) {0}  x a@b',
      '[WARNING] ＠ALL &lt;at&gt;&amp;[a](b) {0}  x a@b',
    ]);
  });

  it('fits its limit after escaping, and counts what it leaves out', () => {
    const message = `Message(Sender("prod", "en", prefix="yarn"), "firing", [alert("A", "<" * 100, queue=str(n)) for n in range(50)])`;
    const text = evaluated(`chat_text(${message}, 2048, for_robots)`) as string;
    const shown = text.split('[WARNING]').length - 1;
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(2048);
    expect(text.split('\n').at(-1)).toBe(`And ${50 - shown} more: yarn cdktf-brokers alerts prod`);
  });
});

describe('the error of a failed delivery', () => {
  it('has no part of the URL, encoded or not', () => {
    const receiver = `Receiver("a", "webhook", "https://me:p%40ss@id.example.com/hook/abcdefgh?key=12345678", "SEC1")`;
    const echo = 'p@ss id.example.com abcdefgh 12345678 SEC1 sign=x%3D invalid hook';
    expect(evaluated(`without_secrets(${receiver}, "${echo}")`)).toBe(
      '*** *** *** *** *** sign=*** invalid hook',
    );
  });
});

describe('a receiver', () => {
  it('is notified when an alert fires, after four hours, and when it resolves', () => {
    expect(evaluated('run(14_500, [alert("A")])', 'run(60, [])', 'sent')).toEqual([
      [0, 'WARNING A'],
      [14_400, 'WARNING A'],
      [14_510, 'RESOLVED A'],
    ]);
  });

  it('gets no duplicate after a restart of the relay, but does get the resolution', () => {
    const lines = ['run(5, [alert("A")])', 'outbox = new_outbox()', 'run(5, [alert("A")])', 'run(20, [])'];
    expect(evaluated(...lines, 'sent')).toEqual([
      [0, 'WARNING A'],
      [20, 'RESOLVED A'],
    ]);
  });

  it('gets fewer than 20 messages in a minute with 60 alerts, and misses none', () => {
    const lines = ['for n in range(60): run(1, [alert(f"A{m}") for m in range(n + 1)])', 'count = len(sent)'];
    expect(
      evaluated(...lines, 'run(5, [alert(f"A{m}") for m in range(60)])', '[count, len(outbox.told)]'),
    ).toEqual([15, 60]);
  });

  it('that reports an error with status 200 is retried with backoff until it accepts the message', () => {
    const lines = [
      REJECTION,
      'run(140, [alert("A")])',
      'problem = outbox.problem',
      `answer = '{"errcode": 0}'`,
    ];
    expect(
      evaluated(...lines, 'run(200, [alert("A")])', '[[at for at, _ in sent], problem, outbox.problem]'),
    ).toEqual([[0, 5, 15, 35, 75, 135, 195], 'errcode 130101: send too fast', null]);
  });

  it('is not tried again with an alert that has been silenced meanwhile', () => {
    expect(evaluated(REJECTION, 'run(1, [alert("A")])', 'run(60, [alert("A")], {"A"})', 'len(sent)')).toBe(1);
  });

  it('is notified of a consequence only if it outlasts its cause by two minutes', () => {
    const [cause, consequence] = ['alert("A", role="cause")', 'alert("B", role="consequence")'];
    expect(evaluated(`run(10, [${cause}])`, `run(200, [${consequence}])`, 'sent')).toEqual([
      [0, 'WARNING mq is degraded'],
      [20, 'RESOLVED mq has recovered'],
      [140, 'WARNING mq is degraded'],
    ]);
  });

  it('is notified once each that a cluster is degraded, is out of service, and has recovered', () => {
    const phases = [
      'DOWN',
      'DOWN, OTHER_DOWN',
      'DOWN, OTHER_DOWN, OUTAGE',
      'DOWN, OUTAGE, alert("D", role="impact")',
      'DOWN',
      '',
    ];
    expect(evaluated(...phases.map((firing) => `run(20, [${firing}])`), 'sent')).toEqual([
      [0, 'CRITICAL mq is degraded'],
      [40, 'CRITICAL mq is out of service'],
      [110, 'RESOLVED mq has recovered'],
    ]);
  });

  it('is notified that an outage is over while a host stays down', () => {
    expect(evaluated('run(10, [DOWN, OUTAGE])', 'run(200, [DOWN])', 'sent')).toEqual([
      [0, 'CRITICAL mq is out of service'],
      [100, 'RESOLVED mq is degraded'],
    ]);
  });

  it('for critical alerts gets no warning', () => {
    const lines = ['outbox = new_outbox(severity="critical")', 'run(10, [alert("W"), DOWN])', 'run(20, [])'];
    expect(evaluated(...lines, 'sent')).toEqual([
      [0, 'CRITICAL mq is degraded'],
      [20, 'RESOLVED mq has recovered'],
    ]);
  });

  it.each([
    ['dingtalk', 'body.get("at")', { isAtAll: true, atMobiles: ['13800000000'], atUserIds: ['u1'] }],
    ['wecom', 'body["text"].get("mentioned_list")', ['u1', '@all']],
    ['feishu', 'body["content"]["text"].count("<at user_id=") or None', 3],
    ['slack', '"<!channel> <@13800000000> <@u1>" in body["text"] or None', true],
  ])('of the kind %s mentions people only for a critical alert that fires', (kind, mentions, expected) => {
    const lines = [
      `relay_receivers.request = lambda _, body, query=None: sent.append(body) or '{"errcode": 0, "code": 0}'`,
      `receiver = Receiver("a", "${kind}", mention=("all", "13800000000", "u1"))`,
      'send(receiver, Message(EN, "firing", [DOWN]))',
      'send(receiver, Message(EN, "firing", [alert("W")]))',
      'send(receiver, Message(EN, "resolved", [{**DOWN, "endsAt": DOWN["startsAt"]}]))',
    ];
    expect(evaluated(...lines, `[${mentions} for body in sent]`)).toEqual([expected, null, null]);
  });

  it('of every kind gets the link to the overview, even after a long list of alerts', () => {
    const lines = [
      'import smtplib, unittest.mock',
      'smtplib.SMTP = unittest.mock.Mock()',
      'smtplib.SMTP().send_message = lambda mail: sent.append(mail.get_content())',
      `relay_receivers.request = lambda _, body, query=None: sent.append(body) or '{"errcode": 0, "code": 0}'`,
      'alerts = [alert("A", "<" * 600, queue=str(n)) for n in range(50)]',
      'message = Message(Sender("prod", "en", "http://a/overview"), "firing", alerts)',
      'del KINDS["heartbeat"]',
      'for kind in KINDS: send(Receiver("a", kind, sender="a@b", to=("c@d",)), message)',
      '[kind for kind, body in zip(KINDS, sent) if "Overview: http://a/overview" in str(body)]',
    ];
    expect(evaluated(...lines)).toEqual(['dingtalk', 'wecom', 'feishu', 'slack', 'webhook', 'email']);
  });

  it('gets a mail once, although its server drops the connection at QUIT', () => {
    const lines = [
      'import smtplib',
      'class Server(smtplib.SMTP):',
      '    def connect(self, *_): return 220, b""',
      '    def send_message(self, mail): sent.append(mail["Subject"]); return {}',
      '    def docmd(self, *_): raise smtplib.SMTPResponseException(-1, b"")',
      'smtplib.SMTP = Server',
      'outbox = Outbox(Receiver("a", "email", sender="a@b", to=("c@d",)), folder, lambda *_: None)',
    ];
    expect(evaluated(...lines, 'run(60, [alert("A")])', 'sent')).toEqual([
      '[cdktf-brokers] Stack prod: WARNING A',
    ]);
  });
});

it('has each text of messages and of the overview in both languages', () => {
  const missing = '[key for each in (WORDS, TEXTS) for key in each["en"].keys() ^ each["zh"].keys()]';
  expect(evaluated('from overview_words import TEXTS', missing)).toEqual([]);
});

describe('the heartbeat', () => {
  it('stops while every receiver keeps failing', () => {
    const receivers = ['dingtalk', 'heartbeat'].map((name) => ({ name, kind: name }));
    const file = join(cwd, 'relay.json');
    writeFileSync(file, JSON.stringify({ stack: 'prod', language: 'en', logFormat: 'text', receivers }));
    const lines = [
      ...['relay.Relay.log = lambda *_: None', 'one = relay.Relay(Path("relay.json"), folder)'],
      ...['outbox = one.outboxes["dingtalk"]', REJECTION],
      'for _ in range(3): one.beat(); run(60, [alert("A")])',
      `answer = '{"errcode": 0}'`,
      'for _ in range(2): one.beat(); run(60, [alert("A")])',
    ];
    expect(evaluated(...lines, '[at for at, text in sent if text is None]')).toEqual([0, 60, 240]);
  });
});

it.each(['heartbeat', 'slack'])('reaches a %s with a private CA only with its authority', (kind) => {
  const issued = issueServerCertificate({ folder: cwd, name: kind, hosts: ['127.0.0.1'] });
  const [certificate, key, authority] = [issued.certificate, issued.key, issued.authority.certificate].map(
    (path) => JSON.stringify(path),
  );
  const program = `
import http.server, importlib, ssl, threading
importlib.reload(relay_receivers)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\nContent-Length: 0\\r\\n\\r\\n")
    do_POST = do_GET
server, context = http.server.HTTPServer(("127.0.0.1", 0), Handler), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(${certificate}, ${key})
server.socket = context.wrap_socket(server.socket, server_side=True)
threading.Thread(target=server.serve_forever, daemon=True).start()
def attempt(authority):
    receiver = Receiver("a", "${kind}", f"https://127.0.0.1:{server.server_port}", authority=authority)
    try:
        return relay_receivers.send(receiver, Message(EN, "trial"))
    except relay_receivers.DeliveryError as error:
        return str(error)`;
  expect(evaluated(program, `[attempt(""), attempt(Path(${authority}).read_text())]`)).toEqual([
    expect.stringMatching(/^certificate verify failed: .*\. For a private CA, set authority$/),
    null,
  ]);
});
