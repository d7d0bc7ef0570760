import { existsSync } from 'node:fs';
import { adviseContext, CONFIRMATION_VARIABLES } from '../../../core/model/confirmation';
import { listConfirmed } from '../../../rollout/agent/confirmed';
import { DockerCommand } from '../../../rollout/agent/docker-command';
import { AgentError, problemOf } from '../../../rollout/agent/engine';
import { Finding, hasFailed, tableOf } from '../../../rollout/agent/findings';
import { readInput, requireMember } from '../../../rollout/agent/input';
import { AccountOperation, CommandInput } from '../../../rollout/operator/operation';
import { RollOutIo } from '../../../rollout/rules/control';
import { EcsInput } from '../input';
import { usesProvider } from '../permissions/deploy-policy';
import { blocksIn } from '../../../rollout/status/stack-resources';
import { CloudApi, CloudError } from '../cloud-api';
import { provenCredentials } from '../credentials';
import { listInstances } from '../instance-search';
import { findMaintenance } from '../maintenance';
import { OssApi } from '../oss-api';
import { findOwnInstances } from '../own-instances';
import { Account, distinct } from './account';
import { checkAccount } from './findings';
import { priceTable } from './prices';
import { AccountRequest } from './request';
import { protectInstance, unprotect } from './unprotect';
import { findUnreachable } from './unreachable';

/** Checks the account before a deploy, or runs the operation that a command requests. */
export async function actOnAccount(
  variables: NodeJS.ProcessEnv,
  io: Pick<RollOutIo, 'print'>,
): Promise<void> {
  const input = readInput<EcsInput & CommandInput<AccountOperation>>(variables);
  const request = requireMember(input, 'account');
  const { operation, firewalls = [] } = input;
  const given = await accountOf(request, variables).catch((error: unknown) => {
    // The credentials may be in the provider block, which the agent cannot read.
    if (operation !== undefined || request.needsApi) throw error;
    io.print(`Warning: the account is not checked: ${problemOf(error)}`);
  });
  if (given === undefined) return;
  if (operation?.command === 'protect') return protectInstance(given, operation.id).catch(unlessGone);
  if (operation?.command === 'unprotect') {
    for (const { type, id } of operation.resources) await unprotect(given, type, id).catch(unlessGone);
    return;
  }
  if (operation !== undefined && operation.command !== 'check') {
    io.print(JSON.stringify(await answerQuery(given, operation)));
    return;
  }
  const isDeploy = operation === undefined;
  const ignored = listConfirmed('ignoreChecks', variables);
  const { findings, account } = await checkAccount(given, {
    isDeploy,
    engine: new DockerCommand(),
    ignored,
    firewalls,
  });
  const table = (rows: readonly Finding[]): string =>
    tableOf(rows, distinct(request.machines, ({ zone }) => zone).length, 'WHERE');
  const failed = findings.filter(hasFailed);
  if (isDeploy) {
    const problems = findings.filter(({ verdict }) => verdict !== 'ok');
    // Terraform wraps the lines of an error, unless they are indented.
    const lines = [...table(problems).split('\n'), ...afterFailure(request.stack, failed)].map(
      (line) => `  ${line}`,
    );
    if (failed.length > 0) throw new AgentError(['the account cannot run this stack:', ...lines].join('\n'));
    if (problems.length > 0) io.print(table(problems));
    return;
  }
  io.print(table(findings));
  if (account !== undefined) io.print(`\n${await priceTable(account)}`);
  if (failed.length > 0)
    throw new AgentError(`${failed.length} ${failed.length === 1 ? 'check has' : 'checks have'} failed`);
}

async function answerQuery(
  { api, request }: Omit<Account, 'missing'>,
  operation: AccountOperation,
): Promise<unknown> {
  if (operation.command === 'unreachable') return findUnreachable(api('ecs'), operation.ids);
  if (operation.command === 'instances') return listInstances(api('ecs'), { VpcId: operation.vpc });
  const tags = Object.entries(request.tags ?? {});
  const groups = distinct(request.machines, ({ name }) => name.replace(/-\d+$/, ''));
  const found = await Promise.all(
    groups.map((name) => findOwnInstances(api('ecs'), { name, tags, hosts: [] })),
  );
  const instances = found.flatMap((each) => [...each.values()]);
  return operation.command === 'maintenance' ? findMaintenance(api('ecs'), instances) : instances;
}

async function accountOf(
  request: AccountRequest,
  variables: NodeJS.ProcessEnv,
): Promise<Omit<Account, 'missing'>> {
  const { identity, plannedBucket } = readInput<EcsInput>(variables);
  const { region } = request;
  const credential = await provenCredentials(variables, region, identity ?? undefined);
  // A stack that was synthesised as HCL has no such file.
  const blocks = existsSync('cdk.tf.json') ? blocksIn('.') : [];
  return {
    request,
    plannedBucket,
    resources: blocks.filter((each) => usesProvider(each, request.provider)),
    api: (service) => new CloudApi(service, { region, credential, variables, failsFast: true }),
    oss: (address) => new OssApi(address, () => credential.getCredential(), variables),
  };
}

function afterFailure(stack: string, failed: readonly Finding[]): readonly string[] {
  const topics = distinct(failed, ({ topic }) => topic);
  return [
    'This deploy has bought nothing. Fix the failures above, and deploy again.',
    `All findings: npx cdktf-brokers check ${stack}`,
    `To abandon a first deploy: npx cdktf-brokers discard ${stack}`,
    `If a check is wrong, set ${CONFIRMATION_VARIABLES.ignoreChecks}='${topics.join(',')}'.`,
    `Or ${adviseContext(stack, 'ignoreChecks', topics)}.`,
  ];
}

function unlessGone(error: unknown): void {
  if (!(error instanceof CloudError && error.code.includes('NotFound'))) throw error;
}
