import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pythonModule } from '../../lib/core/node/python-module';

/** Has a clock that only `run` moves, and a DingTalk robot that gives `answer`. */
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
def new_outbox():
    return Outbox(Receiver("dingtalk", "dingtalk"), folder, lambda *_: None)
def alert(name, summary="", **labels):
    notes = {"summary": summary, "next": "npx cdktf-brokers status prod", "manual": "alerts.md#a"}
    return {"fingerprint": name, "labels": {"alertname": name, "cluster": "mq", **labels}, "annotations": notes}
def run(seconds, firing, muted=()):
    global now
    for _ in range(seconds):
        outbox.add(each for each in firing if each["fingerprint"] not in muted)
        outbox.compare({each["fingerprint"] for each in firing}, muted)
        if outbox.is_due():
            outbox.deliver("prod", "en")
        now += 1
outbox = new_outbox()
*statements, last = sys.argv[1:]
exec("\\n".join(statements))
print(json.dumps(eval(last)))`;
const REFUSAL = `answer = '{"errcode": 130101, "errmsg": "send too fast"}'`;

const cwd = mkdtempSync(join(tmpdir(), 'brokers-relay-'));
beforeAll(() => {
  const names = ['alerts', 'alerts_api', 'relay', 'relay_message', 'relay_outbox', 'relay_receivers'];
  for (const { name, text } of names.map(pythonModule)) writeFileSync(join(cwd, name), text);
});
afterAll(() => {
  rmSync(cwd, { recursive: true });
});

/** Runs lines of Python on the scripts as a host gets them, and returns the value of the last. */
function evaluated(...lines: readonly string[]): unknown {
  return JSON.parse(execFileSync('python3', ['-c', PROGRAM, ...lines], { cwd, encoding: 'utf8' }));
}

describe('a message', () => {
  it('names stack, cluster, host, command and page in Chinese, the cause first', () => {
    const alerts = `[alert("A", "积压"), alert("B", "没有响应", host="mq-1", severity="critical", role="cause")]`;
    const next = ['下一步：npx cdktf-brokers status prod', 'alerts.md#a'];
    expect(evaluated(`Message("prod", "zh", "firing", ${alerts}).lines(2048)`)).toEqual([
      '[cdktf-brokers] 堆栈 prod：严重 B, A',
      ...['', '[严重] 没有响应', '集群：mq', '主机：mq-1', ...next],
      ...['', '[警告] 积压', '集群：mq', ...next],
    ]);
  });

  it('keeps a name text, on its line', () => {
    const message = String.raw`Message("prod", "en", "firing", [alert("A", "@ALL <at>&[a](b) {0}\n\u202ex a@b")])`;
    expect(
      evaluated(`[chat_text(${message}, 2048, each).split("\\n")[2] for each in (for_robots, for_slack)]`),
    ).toEqual([
      '[WARNING] ＠ALL ‹at›&[a] (b) {0}  x a@b',
      '[WARNING] ＠ALL &lt;at&gt;&amp;[a](b) {0}  x a@b',
    ]);
  });

  it('fits its limit after escaping, and counts what it leaves out', () => {
    const message = `Message("prod", "en", "firing", [alert("A", "<" * 100, queue=str(n)) for n in range(50)])`;
    const text = evaluated(`chat_text(${message}, 2048, for_robots)`) as string;
    const shown = text.split('[WARNING]').length - 1;
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(2048);
    expect(text.split('\n').at(-1)).toBe(`And ${50 - shown} more: npx cdktf-brokers alerts prod`);
  });
});

describe('the reason of a refusal', () => {
  it('has no part of the URL, encoded or not', () => {
    const receiver = `Receiver("a", "webhook", "https://me:p%40ss@id.example.com/hook/abcdefgh?key=12345678", "SEC1")`;
    const echo = 'p@ss id.example.com abcdefgh 12345678 SEC1 sign=x%3D invalid hook';
    expect(evaluated(`without_secrets(${receiver}, "${echo}")`)).toBe(
      '*** *** *** *** *** sign=*** invalid hook',
    );
  });
});

describe('a receiver', () => {
  it('hears of an alert once, again after four hours, and of its end', () => {
    expect(evaluated('run(14_500, [alert("A")])', 'run(60, [])', 'sent')).toEqual([
      [0, 'WARNING A'],
      [14_400, 'WARNING A'],
      [14_510, 'RESOLVED A'],
    ]);
  });

  it('hears nothing again after a restart of the relay, but of the end', () => {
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

  it('that refuses with the status 200 is tried ever more rarely, until it takes the message', () => {
    const lines = [
      REFUSAL,
      'run(140, [alert("A")])',
      'problem = outbox.problem',
      `answer = '{"errcode": 0}'`,
    ];
    expect(
      evaluated(...lines, 'run(200, [alert("A")])', '[[at for at, _ in sent], problem, outbox.problem]'),
    ).toEqual([[0, 5, 15, 35, 75, 135, 195], 'errcode 130101: send too fast', null]);
  });

  it('is not tried again with an alert that has been silenced meanwhile', () => {
    expect(evaluated(REFUSAL, 'run(1, [alert("A")])', 'run(60, [alert("A")], {"A"})', 'len(sent)')).toBe(1);
  });

  it('hears of a consequence only if that outlasts its cause by two minutes', () => {
    const [cause, consequence] = ['alert("A", role="cause")', 'alert("B", role="consequence")'];
    expect(evaluated(`run(10, [${cause}])`, `run(200, [${consequence}])`, 'sent')).toEqual([
      [0, 'WARNING A'],
      [20, 'RESOLVED A'],
      [140, 'WARNING B'],
    ]);
  });
});

describe('the heartbeat', () => {
  it('stops while every receiver keeps failing', () => {
    const receivers = ['dingtalk', 'heartbeat'].map((name) => ({ name, kind: name }));
    const file = join(cwd, 'relay.json');
    writeFileSync(file, JSON.stringify({ stack: 'prod', language: 'en', logFormat: 'text', receivers }));
    const lines = [
      ...['relay.Relay.log = lambda *_: None', 'one = relay.Relay(Path("relay.json"), folder)'],
      ...['outbox = one.outboxes["dingtalk"]', REFUSAL],
      'for _ in range(3): one.beat(); run(60, [alert("A")])',
      `answer = '{"errcode": 0}'`,
      'for _ in range(2): one.beat(); run(60, [alert("A")])',
    ];
    expect(evaluated(...lines, '[at for at, text in sent if text is None]')).toEqual([0, 60, 240]);
  });
});
