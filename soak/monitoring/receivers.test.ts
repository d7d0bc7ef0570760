// Deploys a monitoring host, changes its receivers, and queries it with `cdktf-brokers alerts`.
import { join } from 'node:path';
import { CommandResult, eventually, must, run } from '../../scripts/command';
import { ROOT } from '../../scripts/load';
import { ReceiverSettings } from '../../test/e2e/apps/receivers';
import { Robots } from '../../test/e2e/monitoring/robot';
import { Deployment } from '../../test/e2e/support/deployment';
import { MonitoringHost } from '../../test/e2e/monitoring/monitoring-host';

const PREFIX = 'e2e-receivers';
const stack = new Deployment<ReceiverSettings>(
  { prefix: PREFIX, subnet: '172.28.247.0/24', robots: [] },
  'receivers',
);
const monitoring = new MonitoringHost(stack);
let robots: Robots | undefined;

function alerts(...words: readonly string[]): Promise<CommandResult> {
  return run(process.execPath, [join(ROOT, 'dist/lib/command/main.js'), 'alerts', ...words], {
    cwd: stack.directory,
  });
}

async function starts(): Promise<string> {
  const ids = await must('docker', 'ps', '--quiet', `--filter=name=^${PREFIX}-`);
  return must('docker', 'inspect', '--format={{.Name}} {{.State.StartedAt}}', ...ids.split('\n'));
}

afterAll(async () => {
  robots?.close();
  await stack.remove();
});

it('warns that nobody is notified without receivers', async () => {
  stack.environment = { TF_VAR_key: 'none yet' };
  await stack.mustApply();
  const { code, output } = await alerts('--test');
  expect(output).toBe('There is no receiver. Add one to the notify option of Monitoring.\n');
  expect(code).toBe(1);
});

it('takes new receivers and a new key without a restart', async () => {
  const before = await starts();
  const format = '--format={{(index .IPAM.Config 0).Gateway}}';
  robots = await Robots.listen(await must('docker', 'network', 'inspect', format, `${PREFIX}-network`));
  const urls = { TF_VAR_dingTalk: robots.url('dingtalk'), TF_VAR_feishu: robots.url('feishu') };
  stack.environment = { ...urls, TF_VAR_key: 'SECanother' };
  await stack.outputOf({ robots: ['dingTalk', 'feishu'] });
  const refused = await alerts('local', '--test', '--json');
  expect(JSON.parse(refused.stdout)).toMatchObject({
    receivers: [
      { name: 'dingtalk', problem: 'errcode 310000: sign not match' },
      { name: 'feishu', problem: 'code 19021: sign not match' },
    ],
  });
  expect(refused.code).toBe(1);

  stack.environment = { ...urls, TF_VAR_key: robots.secret };
  await stack.mustApply();
  expect(await alerts('--test')).toMatchObject({
    code: 0,
    output: 'dingtalk: delivered\nfeishu: delivered\n',
  });
  expect(robots.taken('feishu').map(({ text }) => text)).toEqual([
    expect.stringContaining('堆栈 local：测试消息'),
  ]);
  expect(await starts()).toBe(before);
});

it("lists the alerts of vmalert and the receivers' state, and shows no secret", async () => {
  const { output } = await eventually('rules that are evaluated', 90, async () => {
    const result = await alerts();
    return result.code === 0 ? result : undefined;
  });
  expect(output).toContain('dingtalk: accepted its last message');
  await monitoring.expectNoSecrets(output);
});

it('rejects a value that is no URL before anything changes, and does not repeat it', async () => {
  stack.environment = { ...stack.environment, TF_VAR_feishu: 'open.feishu.example/hook/hidden' };
  const rejection = await stack.errorOf({});
  expect(rejection).toContain('Secret feishu-url must be a URL that begins with https://');
  expect(rejection).not.toContain('hidden');
});

it('has a clear error for a stack without Monitoring', async () => {
  stack.use(join(ROOT, 'dist/test/e2e/app.js'), 'monitored-hosts');
  stack.change({ isWatched: false });
  const { code, output } = await alerts();
  expect(output).toContain('Stack local has no Monitoring. Add one');
  expect(code).toBe(2);
});
