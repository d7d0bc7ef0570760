import { join } from 'node:path';
import { GroupSpec } from '../../lib/core/model/hosts/host';
import { DockerInput } from '../../lib/docker/agent/input';
import { INPUT_VARIABLE } from '../../lib/rollout/agent/input';
import { readRequest } from '../../lib/rollout/agent/request';
import { parseSynthesisedInput } from '../../lib/rollout/stack/synthesised-input';
import { REQUESTS } from '../rollout/requests';
import { provisionersOf } from './agent-view';
import { addressOf, group, host, platformIn, Resources, resourcesOf, stack } from './fixture';

const FIRST: GroupSpec = { ...group(host('one-1'), host('one-2', { address: '172.29.0.12' })), name: 'one' };
const SECOND: GroupSpec = { ...group(host('two-1', { address: '172.29.0.21' })), name: 'two' };

/** Two groups, the second of which waits for the first. */
function placed(): Resources {
  const s = stack();
  const platform = platformIn(s);
  const { ready } = platform.place(() => FIRST);
  platform.place(() => SECOND, [ready]);
  return resourcesOf(s);
}

/** The addresses of all direct and indirect dependencies of `address`, which Terraform destroys after it. */
function outliving(resources: Resources, address: string): ReadonlySet<string> {
  const all = Object.entries(resources).flatMap(([type, byId]) =>
    Object.entries(byId).map(([id, content]) => ({
      address: `${type}.${id}`,
      text: JSON.stringify({ ...content, '//': undefined }),
    })),
  );
  const found = new Set<string>();
  const visit = (from: string): void => {
    const text = all.find((each) => each.address === from)?.text ?? '';
    for (const { address: other } of all) {
      if (other === from || found.has(other) || !text.includes(other)) continue;
      found.add(other);
      visit(other);
    }
  };
  visit(address);
  return found;
}

describe('the resources of a group', () => {
  const resources = placed();
  const addresses = (type: string): readonly string[] =>
    Object.keys(resources[type] ?? {}).map((id) => `${type}.${id}`);
  const volumes = addressOf(resources, 'declaredvolumes');

  it.each(['one', 'two'])(
    'are ordered so that the network and volumes of %s outlive its containers',
    (name) => {
      const containers = outliving(resources, addressOf(resources, `${name}_containers`));
      const kept = [...addresses('docker_network'), volumes];
      expect(kept.length).toBeGreaterThan(1);
      expect([...containers]).toEqual(expect.arrayContaining(kept));
      const members = outliving(resources, addressOf(resources, `${name}_members`));
      expect([...members]).toContain(addressOf(resources, `${name}_containers`));
      const rollOut = outliving(resources, addressOf(resources, `${name}_roll-out`));
      expect([...rollOut]).toEqual(
        expect.arrayContaining([
          ...[`${name}_members`, `${name}_containers`, 'preflight_'].map((part) =>
            addressOf(resources, part),
          ),
          ...addresses('docker_image'),
        ]),
      );
    },
  );

  /** The environment of the only provisioner of `part`, which runs the agent's `action` on destroy. */
  function onlyEnd(part: string, action: string): Readonly<Record<string, string>> {
    const [end, ...others] = provisionersOf(resources, part);
    expect(others).toEqual([]);
    expect(end).toMatchObject({ when: 'destroy' });
    expect(end?.command.split(' ').at(-1)).toBe(action);
    return end?.environment ?? {};
  }

  it('have no file, secret or setting that would replace the containers or the members', () => {
    for (const part of ['one_containers', 'one_members']) {
      const before = [...outliving(resources, addressOf(resources, part))];
      expect(before.filter((address) => /-(?:files|secrets)_|roll-out/.test(address))).toEqual([]);
    }
  });

  it.each(['one', 'two'])('refer only to themselves when those of %s are destroyed', (name) => {
    const ends = [`${name}_containers`, `${name}_members`]
      .flatMap((part) => provisionersOf(resources, part))
      .filter(({ when }) => when === 'destroy');
    expect(ends.map(({ command }) => command.split(' ').at(-1))).toEqual(['remove', 'leave']);
    for (const { command, environment } of ends) {
      const expressions = [command, ...Object.values(environment)].flatMap(
        (text) => text.match(/(?<![$%])[$%]\{[^}]*\}/g) ?? [],
      );
      const ofSelf = ['${jsonencode(self.triggers_replace.hosts)}', '${jsonencode(self.input)}'];
      expect(expressions.filter((text) => !ofSelf.includes(text))).toEqual([]);
    }
  });

  it('pass the remaining hosts only to the step that removes hosts', () => {
    const [leave] = provisionersOf(resources, 'one_members');
    const { request = '' } = parseSynthesisedInput(leave?.environment ?? {});
    const stays = readRequest(
      { [INPUT_VARIABLE]: JSON.stringify({ request: join(REQUESTS, request) }) },
      false,
    );
    expect(stays).toMatchObject({
      name: 'one',
      labels: { 'cdktf-brokers.stack': 'stack', 'cdktf-brokers.network': 'stack-docker' },
      hosts: ['one-1', 'one-2'].map((name) => ({ name, services: [{ name: 'app' }] })),
      readyTimeoutSeconds: 60,
      leaveCommand: ['leave'],
    });
  });

  it('start in parallel, and only the rest of a roll-out waits for another group', () => {
    const ready = addressOf(resources, 'one_roll-out');
    expect([...outliving(resources, addressOf(resources, 'two_roll-out'))]).toContain(ready);
    expect([...outliving(resources, addressOf(resources, 'two_containers'))]).not.toContain(ready);
    const actions = (part: string): readonly unknown[] =>
      provisionersOf(resources, part)
        .filter(({ when }) => when === undefined)
        .map(({ command }) => command.split(' ').at(-1));
    expect(actions('two_first-start')).toEqual(['first-start']);
    expect([...outliving(resources, addressOf(resources, 'two_first-start'))]).not.toContain(ready);
    expect(actions('two_roll-out')).toEqual(['roll-out']);
  });

  it.each(['one', 'two'])("of %s start first, without waiting for Terraform's network resource", (name) => {
    const before = [...outliving(resources, addressOf(resources, `${name}_first-start`))];
    expect(before.filter((address) => /docker_network|declared-groups/.test(address))).toEqual([]);
    expect(before).toEqual(expect.arrayContaining([volumes, addressOf(resources, 'container-removal')]));
    expect([...outliving(resources, addressOf(resources, `${name}_roll-out`))]).toContain(
      addressOf(resources, `${name}_first-start`),
    );
  });

  it('are all removed before the volumes, by a resource that creates nothing', () => {
    const removal = addressOf(resources, 'container-removal');
    expect([...outliving(resources, removal)]).toEqual(expect.arrayContaining([volumes]));
    const environment = onlyEnd('container-removal', 'remove-platform');
    expect(parseSynthesisedInput<DockerInput>(environment).platform).toEqual({
      labels: { 'cdktf-brokers.stack': 'stack', 'cdktf-brokers.network': 'stack-docker' },
      deletesData: false,
    });
  });

  it('are destroyed after the list of groups, which removes undeclared groups', () => {
    const groups = addressOf(resources, 'declared-groups');
    const before = [...outliving(resources, groups)];
    expect(before).toContain(volumes);
    for (const name of ['one', 'two'])
      expect([...outliving(resources, addressOf(resources, `${name}_containers`))]).toContain(groups);
    const environment = onlyEnd('declared-groups', 'remove-others');
    const input = parseSynthesisedInput<DockerInput>(environment);
    expect({ ...input.platform, groups: input.groups }).toEqual({
      labels: { 'cdktf-brokers.stack': 'stack', 'cdktf-brokers.network': 'stack-docker' },
      deletesData: false,
      groups: ['one', 'two'],
    });
    const { triggers_replace: trigger } = resources['terraform_data']?.[groups.split('.')[1] ?? ''] ?? {};
    expect(trigger).toEqual({ groups: ['one', 'two'] });
  });
});
