// soak/laptop/readme-commands.test.ts runs these commands.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { RABBITMQ_STARTER } from '../../lib/rabbitmq/starter';
import { listReadmeSteps, READMES, ReadmeStep } from './readme-steps';
import { ROOT } from './repository';

const FIRST_SCREEN_LINES = 24;
const GROUP_COMMAND = /cdktf-brokers (?:connect|drill|cli|logs|restart|restore|recover) ([\w-]+)/;

/** Lists the names by which commands find the groups of a program or of the environment `prod`. */
function listGroups({ kind, text }: ReadmeStep): readonly string[] {
  if (kind === 'program') return text.match(/(?<=(?:Cluster|Pair)\(stack, ')[\w-]+/g) ?? [];
  return Object.keys((parse(text) as { clusters: object }).clusters).map((name) => `prod-${name}`);
}

describe.each(READMES)('%s', (page) => {
  const steps = listReadmeSteps(page);

  it('names only groups of the program or environment above each command', () => {
    const named = steps.flatMap(({ kind, text }, index) => {
      const [, group] = kind === 'command' ? (GROUP_COMMAND.exec(text) ?? []) : [];
      const source = steps.slice(0, index).findLast((step) => step.kind !== 'command');
      return group === undefined ? [] : [{ group, groups: source === undefined ? [] : listGroups(source) }];
    });
    expect(named.length).toBeGreaterThanOrEqual(2);
    expect(named.filter(({ group, groups }) => !groups.includes(group))).toEqual([]);
  });

  it('keeps the cluster of init in its program, so that a deploy can follow the first one', () => {
    const groups = steps.filter(({ kind }) => kind === 'program').flatMap(listGroups);
    expect(groups).toContain(listGroups({ kind: 'program', text: RABBITMQ_STARTER.lines.join('\n') })[0]);
  });

  it('starts a project on its first screen, with commands that have no placeholder', () => {
    const screen = readFileSync(join(ROOT, page), 'utf8').split('\n').slice(0, FIRST_SCREEN_LINES).join('\n');
    expect(screen).toMatch(/^npm install .*\nnpx cdktf-brokers init .*\nnpx cdktf deploy$/m);
    expect(steps.filter(({ kind, text }) => kind === 'command' && /…|[A-Z]+-[A-Z]+/.test(text))).toEqual([]);
  });
});
