/** Finds data that is not there now, or would not be there after a boot. */
import { hostsAt } from '../../../machine/agent/pool/request';
import { failure, Finding, ok, Verdict, warning } from '../../../rollout/agent/findings';
import type { Server } from './server';

/**
 * @param isDeploy whether the check is part of a deploy. It then only warns on a machine that already runs
 *   the deployment, because the deploy may be needed to end an outage. Its roll-out does not start a host
 *   without its disk.
 */
export function mountFindings(server: Server, isDeploy: boolean): readonly Finding[] {
  const { login: machine, address, own, mounts, facts } = server;
  const record = own?.record;
  const verdictOf = isDeploy && record !== undefined ? warning : failure;
  const verdicts: Verdict[] = mounts.map(({ text, fix }) => verdictOf(text, fix));
  const gone = hostsAt(record?.groups ?? [], address).filter(
    ({ name, hasData }) =>
      hasData && server.units.some((unit) => unit.split('.')[1] === name) && !facts.kept.includes(name),
  );
  if (record !== undefined && gone.length > 0) {
    const names = gone.map(({ name }) => name).join(', ');
    verdicts.push(
      verdictOf(
        `${record.dataDirectory}/${record.name} has no data for ${names}`,
        'mount its disk. If the data is lost, run npx cdktf-brokers status and follow its advice',
      ),
    );
  }
  if (verdicts.length === 0) verdicts.push(ok('data and backup folders come back after a boot'));
  return verdicts.map((verdict) => ({ ...verdict, topic: 'mounts', machine }));
}
