import { isAllowed, parsePolicies } from '../lib';

const NAMES = { role: 'own', policy: 'own', bucket: 'own', key: 'folder/file' };
const [ROLE, POLICY] = ['acs:ram:*:*:role/own*', 'acs:ram:*:*:policy/own*'];

it.each([
  ['ram:ListTagResources', [ROLE, POLICY], false],
  ['ram:ListTagResources', ['*'], true],
  ['ram:GetRole', [ROLE], true],
  ['ram:GetRole', ['acs:ram:*:*:role/other'], false],
  ['ram:AttachPolicyToRole', [ROLE], false],
  ['ram:AttachPolicyToRole', [ROLE, POLICY], true],
  ['oss:ListBuckets', ['acs:oss:*:*:own'], false],
  ['oss:ListBuckets', ['acs:oss:*:*:*'], true],
  ['oss:ListObjects', ['acs:oss:*:*:own/*'], false],
  ['oss:GetObject', ['acs:oss:*:*:own'], false],
  ['oss:GetObject', ['acs:oss:*:*:own/folder/*'], true],
])('%s is allowed by a statement for %j: %s', (action, Resource, expected) => {
  expect(isAllowed([{ Effect: 'Allow', Action: action, Resource }], { action, ...NAMES })).toBe(expected);
});

it('lets a Deny in one policy win over an Allow in another', () => {
  const documents = ['Allow', 'Deny'].map((Effect) =>
    JSON.stringify({ Statement: [{ Effect, Action: 'ecs:*', Resource: '*' }] }, null, 2),
  );
  expect(isAllowed(parsePolicies(documents.join('\n\n')), { action: 'ecs:RunInstances' })).toBe(false);
});
