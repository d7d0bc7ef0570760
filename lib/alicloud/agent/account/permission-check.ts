/** Compares the policies of the caller with the actions that the stack needs. */
import { failure, Finding, ok, Verdict, warning } from '../../../rollout/agent/findings';
import { neededActions } from '../permissions/deploy-policy';
import { Statement } from '../permissions/policy-document';
import { Parameters } from '../cloud-api';
import { Account, checked } from './account';

const MOST_NAMED = 6;

interface Policies {
  readonly Policies?: {
    readonly Policy?: readonly { readonly PolicyName: string; readonly PolicyType: string }[];
  };
}

export function permissionFindings(account: Account): Promise<readonly Finding[]> {
  return checked('permissions', account.request.region, async () => {
    const { Arn: arn = '' } = (await account.api('sts').request('GetCallerIdentity', {})) as {
      readonly Arn?: string;
    };
    if (arn.endsWith(':root')) return [ok('the credentials are those of the account itself')];
    return [verdictOf(account, arn, await statementsOf(account, arn))];
  });
}

/** Returns whether `statements` may allow `action` on some resource. Assumes that conditions are met. */
export function mayAllow(statements: readonly Statement[], action: string): boolean {
  const names = ({ Action: patterns }: Partial<Statement>): boolean =>
    [patterns ?? []].flat().some((pattern) => {
      const expression = pattern
        .replace(/[^\w*?]/g, '\\$&')
        .replaceAll('*', '.*')
        .replaceAll('?', '.');
      return new RegExp(`^${expression}$`, 'i').test(action);
    });
  const isDenied = statements.some(
    (each) =>
      each.Effect === 'Deny' &&
      each.Condition === undefined &&
      [each.Resource].flat().includes('*') &&
      names(each),
  );
  return (
    !isDenied && statements.some((each) => each.Effect === 'Allow' && ('NotAction' in each || names(each)))
  );
}

function verdictOf({ resources, request }: Account, arn: string, statements: readonly Statement[]): Verdict {
  const { first, later } = neededActions(resources, request);
  const missing = (actions: readonly string[]): string => {
    const all = actions.filter((action) => !mayAllow(statements, action));
    return (
      all.slice(0, MOST_NAMED).join(', ') +
      (all.length > MOST_NAMED ? ` and ${all.length - MOST_NAMED} more` : '')
    );
  };
  const [caller, fix] = [
    arn.replace(/^.*:/, ''),
    `attach the policy that this prints:\nnpx cdktf-brokers policy ${request.stack}`,
  ];
  if (missing(first) !== '') return failure(`${caller} may not call ${missing(first)}`, fix);
  if (missing(later) !== '') return warning(`later changes may need ${missing(later)}`, fix);
  return ok(`the policies of ${caller} allow all required actions`);
}

async function statementsOf({ api }: Account, arn: string): Promise<readonly Statement[]> {
  const ram = api('ram');
  const list = async (
    action: string,
    parameters: Parameters,
  ): Promise<NonNullable<NonNullable<Policies['Policies']>['Policy']>> =>
    ((await ram.request(action, parameters)) as Policies).Policies?.Policy ?? [];
  const [, kind, name = ''] = /:([\w-]+)\/([^/]+)/.exec(arn) ?? [];
  const ofGroups = async (): ReturnType<typeof list> => {
    const { Groups } = (await ram.request('ListGroupsForUser', { UserName: name })) as {
      readonly Groups?: { readonly Group?: readonly { readonly GroupName: string }[] };
    };
    return (
      await Promise.all(
        (Groups?.Group ?? []).map(({ GroupName }) => list('ListPoliciesForGroup', { GroupName })),
      )
    ).flat();
  };
  const policies = await Promise.all(
    kind === 'user'
      ? [list('ListPoliciesForUser', { UserName: name }), ofGroups()]
      : [list('ListPoliciesForRole', { RoleName: name })],
  );
  const documents = await Promise.all(
    policies.flat().map(async ({ PolicyName, PolicyType }) => {
      const { DefaultPolicyVersion: version } = (await ram.request('GetPolicy', {
        PolicyName,
        PolicyType,
      })) as {
        readonly DefaultPolicyVersion?: { readonly PolicyDocument?: string };
      };
      return JSON.parse(version?.PolicyDocument ?? '{}') as { readonly Statement?: Statement | Statement[] };
    }),
  );
  return documents.flatMap((each) => each.Statement ?? []);
}
