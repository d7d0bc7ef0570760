/** Runs all checks of an account. */
import { Engine } from '../../../rollout/agent/engine';
import { failure, Finding, hasFailed, ok, warning } from '../../../rollout/agent/findings';
import { CloudError } from '../cloud-api';
import { Account, isDenied, shortReason } from './account';
import { bucketFindings } from './bucket-check';
import { checkNames, NamedMachines } from './name-check';
import { permissionFindings } from './permission-check';
import { quotaFindings } from './quota-check';
import { stockFindings } from './stock-check';

/** A later deploy may need none of these, so their failures only warn then. */
const OF_FIRST_DEPLOY = ['permissions', 'OSS', 'Docker'];

/** The result of all checks. */
export interface Outcome {
  readonly findings: readonly Finding[];
  /** Unset if the cloud API cannot be used. */
  readonly account?: Account;
}

/** Options of the checks. */
export interface CheckOptions {
  /** A deploy that buys no machine is not checked, so that no check can keep it from repairing a cluster. */
  readonly isDeploy: boolean;
  readonly engine: Pick<Engine, 'run'>;
  /** The checks whose failures only warn. */
  readonly ignored: readonly string[];
  /** Ids of the platform's security groups. @default not known, as in a command */
  readonly firewalls?: readonly string[];
}

export async function checkAccount(given: Omit<Account, 'missing'>, options: CheckOptions): Promise<Outcome> {
  const { stack, region, machines, needsApi } = given.request;
  const row = { topic: 'credentials', machine: region };
  let named: NamedMachines;
  try {
    named = await checkNames(given, options.firewalls ?? []);
  } catch (error) {
    if (!(error instanceof CloudError)) throw error;
    const verdict = (needsApi ? failure : warning)(shortReason(error), credentialsFix(error, stack));
    return { findings: withIgnored([{ ...verdict, ...row }], options.ignored) };
  }
  const missing = machines.filter(({ name }) => !named.own.some((each) => each.name === name));
  const account = { ...given, missing };
  if (options.isDeploy && account.missing.length === 0) return { findings: [], account };
  const findings = await Promise.all([
    permissionFindings(account),
    bucketFindings(account, options.engine),
    stockFindings(account),
    quotaFindings(account),
  ]);
  const all = [{ ...ok('the cloud accepts them'), ...row }, ...named.findings, ...findings.flat()];
  const isFirst = account.missing.length === machines.length;
  return {
    findings: withIgnored(all, isFirst ? options.ignored : [...options.ignored, ...OF_FIRST_DEPLOY]),
    account,
  };
}

function credentialsFix(error: CloudError, stack: string): string {
  if (error.code === '') return 'check the network, and ALIBABA_CLOUD_ENDPOINT_ECS if it is set';
  if (isDenied(error)) return `attach the policy that this prints:\nnpx cdktf-brokers policy ${stack}`;
  return 'set ALICLOUD_ACCESS_KEY and ALICLOUD_SECRET_KEY to an active AccessKey, and check the clock';
}

function withIgnored(findings: readonly Finding[], ignored: readonly string[]): readonly Finding[] {
  const topics = ignored.map((topic) => topic.toLowerCase());
  return findings.map((each) =>
    hasFailed(each) && topics.includes(each.topic.toLowerCase()) ? { ...each, verdict: 'warning' } : each,
  );
}
