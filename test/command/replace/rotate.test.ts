import { rotateCommand } from '../../../lib/command/replace/rotate';
import { addBackedUpCache } from '../backup/backed-up-cache';
import { StubProject } from '../stub-project';

const project = new StubProject(addBackedUpCache);
const answers = { status: { name: 'cache', hosts: [] } };

it('rotate --yes replaces only the named secret', async () => {
  expect(await project.run(rotateCommand(), 'cache/administrator-password --yes', { answers })).toMatchObject(
    {
      error: '',
      applied: [[expect.stringMatching(/^-replace=terraform_data\.cache_administrator-password/)]],
    },
  );
});

it.each([
  ['cache/administrator-password', 'Add --yes'],
  ['backup/key --yes', 'must not be rotated'],
])('rotate %s replaces nothing', async (line, reason) => {
  const { error, applied } = await project.run(rotateCommand(), line, { answers });
  expect(error).toContain(reason);
  expect(applied).toEqual([]);
});

const LOADING = { host: 'cache-1', service: 'server', differing: [], problem: 'is loading' };

it.each([
  ['cache-1 is not healthy: is loading', { name: 'cache', hosts: [LOADING] }],
  ['cache: timed out', new Error('timed out')],
])('rotate replaces nothing after the status %j', async (reason, status) => {
  const scene = { answers: { status } };
  const { error, applied } = await project.run(rotateCommand(), 'administrator-password --yes', scene);
  expect(error).toContain(reason);
  expect(applied).toEqual([]);
});

it('rotate --dry-run replaces nothing', async () => {
  const outcome = await project.run(rotateCommand(), 'administrator-password --yes --dry-run', { answers });
  expect(outcome).toMatchObject({ error: '', applied: [] });
});
