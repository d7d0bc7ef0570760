// Gives the primary the name that existing clients ask the sentinels for.
import { DeployedRow } from './contract/deployed-row';
import { ask } from './valkey/replication';

it('sentinels know the primary by primaryName, which a deploy does not change', async () => {
  const place = { prefix: 'e2e-primary', subnet: '172.26.216.0/24', front: { hosts: 1 } };
  const cluster = await DeployedRow.of('valkey', { ...place, props: { primaryName: 'myMaster' } });
  onTestFinished(() => cluster.remove());
  cluster.change({ tls: undefined });
  await cluster.mustApply();
  const { password } = await cluster.loginOf('app');
  const sentinel = { host: '172.26.216.11', port: 26_379, username: 'app', password };
  const findPrimary = (): Promise<unknown> =>
    ask(sentinel, 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'myMaster');
  expect(await findPrimary()).toEqual([expect.stringMatching(/^172\.26\.216\./), '6379']);

  expect(await cluster.errorOf({ props: { primaryName: 'other' } })).toContain('myMaster');
  expect(await findPrimary()).toHaveLength(2);
});
