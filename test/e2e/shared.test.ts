// Several stacks declare on one cluster. test/parsers/rabbitmq-owners.test.ts has the rules for each object.
import { must } from '../../scripts/command';
import type { SharedSettings, StackName } from './apps/shared';
import { Deployment } from './support/deployment';

const HOST = 'e2e-shared-mq-1';
const PASSWORD = 'p@ss "ü€" $& ${x} \\';

describe('stacks that share a RabbitMQ cluster', () => {
  const deployment = new Deployment<SharedSettings>(
    { prefix: 'e2e-shared', subnet: '172.27.23.0/24', owners: ['local'] },
    'shared',
  );
  const control = (...args: string[]): Promise<string> =>
    must('docker', 'exec', HOST, '/opt/brokers/bin/rabbitmq-cli', 'rabbitmqctl', '--silent', ...args);
  const listUsers = async (): Promise<string[]> =>
    ((await control('list_users')).match(/^\w+/gm) ?? []).sort();
  const readStart = (): Promise<string> => must('docker', 'inspect', '--format={{.State.StartedAt}}', HOST);
  const destroy = (stack: StackName) =>
    deployment.cdktf('destroy', stack, '--auto-approve', '--ignore-missing-stack-dependencies');
  let startedAt: string;

  async function deployAll(): Promise<void> {
    const { code, output } = await deployment.cdktf('deploy', '*', '--auto-approve', '--skip-provider-lock');
    expect(code, output).toBe(0);
  }

  beforeAll(async () => {
    deployment.environment = { TF_VAR_password: PASSWORD };
    await deployment.mustApply();
    startedAt = await readStart();
  });
  afterAll(() => deployment.remove());

  it('reports a stack that is not deployed, and does not repair it', async () => {
    const { code, output } = await deployment.brokers('status', 'billing');
    expect([code, output]).toEqual([3, expect.stringContaining('npx cdktf deploy billing')]);
    expect(await deployment.fails('repair', 'remote')).toContain('the code is not deployed');
  });

  it("keeps what the cluster's stack hands over to stacks that deploy later", async () => {
    deployment.change({ owners: ['billing', 'remote'] });
    expect(
      (await deployment.cdktf('deploy', 'local', '--auto-approve', '--skip-provider-lock')).output,
    ).toContain('user clerk is kept for stack');
    expect(await deployment.succeeds('repair', 'local')).not.toContain('removed');
    expect(await control('list_bindings')).toMatch(/^shop\s+exchange\s+invoices/m);
    await control('authenticate_user', 'clerk', PASSWORD);
    await deployAll();
  });

  it.each(['billing', 'remote'])('finds and repairs the drift of %s', async (stack) => {
    expect(await deployment.succeeds('status', stack)).toContain('match the code');
    await control('change_password', 'clerk', 'by hand');
    await control('delete_queue', 'invoices');
    const { code, output } = await deployment.brokers('status', stack);
    expect([code, output]).toEqual([3, expect.stringMatching(/clerk"? differs in password/)]);
    expect(output).toMatch(/queue .*invoices.* is missing/);
    expect(await deployment.succeeds('repair', stack)).toContain('matches the code again');
    await control('authenticate_user', 'clerk', PASSWORD);
  });

  it('repairs nothing with a password that is missing, or is not deployed', async () => {
    onTestFinished(() => void (deployment.environment = { TF_VAR_password: PASSWORD }));
    deployment.environment = {};
    expect(await deployment.fails('repair', 'billing')).toContain('Set TF_VAR_password');
    deployment.environment = { TF_VAR_password: 'another' };
    expect(await deployment.fails('repair', 'billing')).toContain('the code is not deployed');
  });

  it('removes the access of a destroyed stack, keeps its data, and restarts nothing', async () => {
    expect((await destroy('billing')).code).toBe(0);
    expect(await listUsers()).toEqual(['administrator', 'clerk', 'shipping']);
    expect(await control('list_permissions', '--vhost=billing')).toMatch(/^administrator\s/);
    for (const stack of ['local', 'shipping', 'remote']) await deployment.succeeds('status', stack);
    expect(await readStart()).toBe(startedAt);
  });

  it('shows no password', async () => {
    const synthesised = await must(
      'grep',
      '-rIh',
      '',
      `${deployment.directory}/cdktf.out`,
      '--include=*.json',
    );
    expect(deployment.transcript + synthesised + (await must('docker', 'logs', HOST))).not.toContain('p@ss');
  });

  it('does not destroy a stack while the brokers are stopped, but does once they are gone', async () => {
    await must('docker', 'stop', HOST);
    const { code, output } = await destroy('shipping');
    expect([code, output]).toEqual([1, expect.stringContaining('no host runs rabbitmq')]);
    expect((await deployment.applyDestroy()).code).toBe(0);
    const gone = await destroy('shipping');
    expect([gone.code, gone.output]).toEqual([0, expect.stringContaining('no longer exists')]);
  });
});
