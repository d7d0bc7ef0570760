/** Compares the policies of the caller with the actions that the stack needs. */
import { abbreviate } from '../../../core/model/abbreviated-list';
import { failure, Finding, ok, Verdict, warning } from '../../../rollout/agent/findings';
import { deployStatements, neededActions } from '../permissions/deploy-policy';
import { AttachedStatement, mayAllow } from '../permissions/policy-evaluation';
import { ON_ALL_RESOURCES } from '../permissions/resource-actions';
import { Parameters } from '../cloud-api';
import { Account, checked, notChecked } from './account';

const MAX_NAMED = 6;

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
    if (arn === '') return [notChecked('GetCallerIdentity')];
    if (arn.endsWith(':root')) return [ok('the credentials are those of the account itself')];
    const policies = await policiesOf(account, arn);
    // The caller was allowed to ask, so it has a policy.
    if (policies.length === 0) return [notChecked('the list of policies')];
    if (policies.some(({ length }) => length === 0)) return [notChecked('GetPolicy')];
    return [verdictOf(account, arn, policies.flat())];
  });
}

function verdictOf(
  { resources, request }: Account,
  arn: string,
  statements: readonly AttachedStatement[],
): Verdict {
  const { first, later } = neededActions(resources, request);
  const missing = (actions: readonly string[]): string =>
    abbreviate(
      actions
        .filter((action) => !mayAllow(statements, action))
        .map((action) => (ON_ALL_RESOURCES.includes(action) ? `${action} on all resources` : action)),
      MAX_NAMED,
    );
  const forOtherNames = deployStatements(resources, [request]).flatMap(({ Action, Resource = [] }) =>
    [Action]
      .flat()
      .filter(
        (action) =>
          first.includes(action) && ![Resource].flat().some((each) => mayAllow(statements, action, each)),
      ),
  );
  const [caller, fix] = [
    arn.replace(/^.*:/, ''),
    `attach the policy that this prints:\nnpx cdktf-brokers policy ${request.stack}`,
  ];
  if (missing(first) !== '') return failure(`${caller} may not call ${missing(first)}`, fix);
  // A bucket policy may allow these.
  if (forOtherNames.length > 0)
    return warning(`${caller} may call ${abbreviate(forOtherNames, MAX_NAMED)} only on other resources`, fix);
  if (missing(later) !== '') return warning(`later changes may need ${missing(later)}`, fix);
  return ok(`the policies of ${caller} allow all required actions`);
}

/** Returns the statements of each policy of the caller. */
async function policiesOf({ api }: Account, arn: string): Promise<readonly (readonly AttachedStatement[])[]> {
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
      return JSON.parse(version?.PolicyDocument ?? '{}') as {
        readonly Statement?: AttachedStatement | AttachedStatement[];
      };
    }),
  );
  return documents.map((each) => [each.Statement ?? []].flat());
}
