import { Testing } from 'cdktf';
import { TerraformFolder } from '../core/terraform/folder';
import { group, host, one, platformIn, Resources, stack } from './fixture';
import { REPAIRS } from '../../lib/rollout/delivery/shown-group';

/** A container as the data source reports it. */
interface Found {
  readonly names: readonly string[];
  readonly state: string;
}

const folder = new TerraformFolder();

beforeAll(() => {
  write([container('app-1'), container('app-2')]);
  folder.apply();
});

afterAll(() => {
  folder.remove();
});

const container = (name: string, state = 'running'): Found => ({ names: [`/${name}`], state });

/** The roll-out of `app-1` and `app-2` without provisioners, for a plan that finds `found` on the engine. */
function write(found: readonly Found[]): void {
  folder.write({
    locals: { found },
    resource: { terraform_data: { 'roll-out': { triggers_replace: { containers: trigger() } } } },
    output: {
      id: { value: '${terraform_data.roll-out.id}' },
      trigger: { value: '${terraform_data.roll-out.triggers_replace.containers}' },
    },
  });
}

/** As synthesised, except for the data sources, whose providers need an engine. */
function trigger(): string {
  const s = stack();
  platformIn(s).place(() => group(host('app-1'), host('app-2', { address: '172.29.0.12' })));
  const { data, resource } = JSON.parse(Testing.synth(s, true)) as { data: Resources; resource: Resources };
  const [source = ''] = Object.keys(data['docker_containers'] ?? {});
  const { [REPAIRS]: containers } = one(resource, 'terraform_data', 'roll-out')['triggers_replace'] as Record<
    typeof REPAIRS,
    string
  >;
  const containersOf = `data.docker_containers.${source}.containers`;
  expect(containers).toContain(containersOf);
  return containers
    .replaceAll(containersOf, 'local.found')
    .replace(/data\.external\.\S+\.rollOut/, '"false"');
}

describe('a container that is missing at plan time', () => {
  it.each<[string, readonly Found[]]>([
    ['all run', [container('app-2'), container('app-1')]],
    ['others run as well', [container('other'), container('app-1'), container('app-2')]],
    ['one has several names', [{ names: ['/app-1', '/x/app'], state: 'running' }, container('app-2')]],
    ['one starts again', [container('app-1', 'restarting'), container('app-2', 'paused')]],
  ])('is not reported while %s', (_, found) => {
    write(found);
    expect(folder.plan()).toBe('empty');
  });

  it.each<[string, readonly Found[]]>([
    ['all are gone', []],
    ['one is gone', [container('app-2')]],
    ['one has ended', [container('app-1', 'exited'), container('app-2')]],
    ['one was never started', [container('app-1', 'created'), container('app-2')]],
    ['one of a longer name is there', [container('app-1'), container('app-22')]],
    ['a roll-out was killed', [container('app-1'), container('app-2'), container('app.roll-out', 'created')]],
  ])('is rolled out when %s, and the plan after that is empty', (_, found) => {
    const before = folder.output('id');
    write(found);
    expect(folder.plan()).toBe('changes');
    folder.apply();
    expect(folder.output('id')).not.toBe(before);
    expect(folder.output('trigger')).toBe('there');
    write([container('app-1'), container('app-2')]);
    expect(folder.plan()).toBe('empty');
  });
});
