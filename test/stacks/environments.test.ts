import { App, Testing } from 'cdktf';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ValidationError } from '../../lib/core/model/errors';
import { EnvironmentSettings } from '../../lib/environments/schema/settings-schema';
import { Environment, readEnvironments } from '../../lib/environments/settings/environments';
import { createApp } from '../../stacks/app';
import { ProdStack } from '../../stacks/prod';
import { FEWEST, oneCluster } from './fewest-settings';

/** Returns the settings of an environment that has a single network. */
function settingsOf(environment: Environment | undefined): EnvironmentSettings {
  if (environment === undefined || !('settings' in environment))
    throw new Error('no environment of one network');
  return environment.settings;
}

describe('environments', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'environments-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  const write = (name: string, text: string): void => {
    writeFileSync(join(folder, name), text);
  };
  const settings = (name: string, changes: object = {}): void => {
    write(`${name}.yaml`, JSON.stringify({ ...FEWEST, ...changes }));
  };

  it('are the files of a folder, in the order of their names', () => {
    settings('prod');
    settings('dev', { dataDiskGiB: 20 });
    write('README.md', 'not one');
    expect(readEnvironments(folder, {}).map((found) => [found.name, settingsOf(found).dataDiskGiB])).toEqual([
      ['dev', 20],
      ['prod', 100],
    ]);
  });

  it('ignore hidden files, editor backups and folders', () => {
    settings('prod');
    for (const name of ['.#prod.yaml', '._prod.yaml', '.prod.yaml.swp']) write(name, 'not: [one');
    mkdirSync(join(folder, 'old.yaml'));
    expect(readEnvironments(folder, {}).map(({ name }) => name)).toEqual(['prod']);
  });

  it.each(['staging.yml', 'staging.YAML'])('may be called %s', (file) => {
    write(file, JSON.stringify(FEWEST));
    expect(readEnvironments(folder, {}).map(({ name }) => name)).toEqual(['staging']);
    settings('staging');
    expect(() => readEnvironments(folder, {})).toThrow('another file also has the name staging');
  });

  it('are read in UTF-8, and rejected in other encodings', () => {
    const text = JSON.stringify({ ...FEWEST, tags: { team: 'Aufträge' } });
    const tags = (): unknown => settingsOf(readEnvironments(folder, {})[0]).tags;
    writeFileSync(join(folder, 'prod.yaml'), `\ufeff${text}`);
    expect(tags()).toEqual({ team: 'Aufträge' });
    writeFileSync(join(folder, 'prod.yaml'), Buffer.from(text, 'latin1'));
    expect(tags).toThrow(/prod\.yaml: the file must be text in UTF-8, .*: save it as UTF-8$/);
  });

  it('need no folder', () => {
    expect(readEnvironments(join(folder, 'none'), {})).toEqual([]);
  });

  it('take a variable in place of a setting, read as YAML', () => {
    settings('prod');
    settings('prod-eu');
    const [prod, europe] = readEnvironments(folder, {
      BROKERS_PROD_CLUSTERS: '{ events: { product: kafka, slot: 2, hosts: 5 } }',
      BROKERS_PROD_INSTANCE_TYPE: 'ecs.r7.large',
      BROKERS_PROD_ZONES: '[cn-beijing-a, cn-beijing-b, cn-beijing-c]',
      BROKERS_PROD_DATA_DISK_GIB: '500',
      BROKERS_PROD_DELETION_PROTECTION: 'false',
      BROKERS_PROD_EU_ZONE_SPREAD: '2',
      BROKERS_OTHER: 'x',
    });
    expect(settingsOf(prod)).toMatchObject({
      instanceType: 'ecs.r7.large',
      zones: ['cn-beijing-a', 'cn-beijing-b', 'cn-beijing-c'],
      dataDiskGiB: 500,
      deletionProtection: false,
    });
    expect(settingsOf(prod).clusters).toEqual({ events: { product: 'kafka', slot: 2, hosts: 5 } });
    expect(europe).toMatchObject({ name: 'prod-eu', settings: { zoneSpread: 2, deletionProtection: true } });
  });

  it('report a variable that resembles a setting but matches no environment', () => {
    settings('prod');
    const variables = {
      BROKERS_STAGING_DATA_DISK_GIB: '5',
      BROKERS_prod_DATA_DISK_GIB: '5',
      BROKERS_RABBITMQ_IMAGE: 'x',
      BROKERS_DEPRECATED: '1',
    };
    const heard: string[] = [];
    readEnvironments(folder, variables, (...values) => heard.push(...values));
    expect(heard).toEqual([
      'BROKERS_STAGING_DATA_DISK_GIB matches no environment and has no effect: use BROKERS_PROD_DATA_DISK_GIB',
      'BROKERS_prod_DATA_DISK_GIB matches no environment and has no effect: use BROKERS_PROD_DATA_DISK_GIB',
    ]);
  });

  it('of several sites take a variable for all of them, or for one', () => {
    const { region, zones, ...common } = FEWEST;
    const place = { region, zones };
    const sites = { near: place, far: place };
    const linked = oneCluster('rabbitmq', { siteLinks: { type: 'shovel', queues: ['orders'] } });
    write('links.yaml', JSON.stringify({ ...common, ...linked, sites }));
    const [links] = readEnvironments(folder, {
      BROKERS_LINKS_DATA_DISK_GIB: '500',
      BROKERS_LINKS_FAR_DATA_DISK_GIB: '20',
    });
    if (links === undefined || !('sites' in links)) throw new Error('no environment of several sites');
    expect([...links.sites.sites].map(([name, site]) => [name, site.dataDiskGiB])).toEqual([
      ['near', 500],
      ['far', 20],
    ]);
    expect(() => readEnvironments(folder, { BROKERS_LINKS_FAR_NODE: '1' })).toThrow(
      /^BROKERS_LINKS_FAR_NODE: is not a top-level setting of links-far: .* use BROKERS_LINKS_FAR_ followed by one of REGION, /,
    );
  });

  it.each([
    [
      'BROKERS_PROD_NODE',
      '5',
      /^BROKERS_PROD_NODE: is not a top-level setting of prod: .* use BROKERS_PROD_ followed by one of REGION, ZONES, /,
    ],
    [
      'BROKERS_PROD_ZONE_SPREAD',
      'five',
      /prod\.yaml: these settings cannot be used:\n {2}zoneSpread, from BROKERS_PROD_ZONE_SPREAD: must be a whole number from 1, got "five"$/,
    ],
    ['BROKERS_PROD_HOSTS', '5', /^BROKERS_PROD_HOSTS: .* write hosts in an entry of clusters/],
    ['BROKERS_PROD_ZONES', '[cn-beijing-a', /^BROKERS_PROD_ZONES: cannot be read as YAML: /],
  ])('reject the variable %s=%s', (variable, value, message) => {
    settings('prod');
    expect(() => readEnvironments(folder, { [variable]: value })).toThrow(ValidationError);
    expect(() => readEnvironments(folder, { [variable]: value })).toThrow(message);
  });

  it.each([
    ['prod.yaml', 'zones: [', /prod\.yaml: cannot be read as YAML: /],
    [
      'prod.yaml',
      'zoneSpread: 3\nzoneSpread: 2\n',
      /prod\.yaml: .*\n {2}line 2: the map has the key zoneSpread twice/,
    ],
    ['prod.yaml', 'clients: [*office]\n', /prod\.yaml: cannot be read as YAML: line 1, .* has no anchor/],
    ['prod.yaml', '- a\n', /prod\.yaml: these settings cannot be used:/],
    ['prod.yaml', '', /prod\.yaml: these settings cannot be used:\n {2}region: is missing: name the region/],
    ['Prod.yaml', '', /Prod\.yaml: an environment is named after its file: use lower-case letters/],
    ['local.yaml', '', /local\.yaml: an environment is named after its file: .* none of local, mirrored, /],
    ['single.yaml', '', /single\.yaml: an environment is named after its file/],
    ['rocketmq.yaml', '', /rocketmq\.yaml: an environment is named after its file/],
  ])('reject the file %s with %j', (name, text, message) => {
    write(name, text);
    expect(() => createApp({}, folder)).toThrow(ValidationError);
    expect(() => createApp({}, folder)).toThrow(message);
  });

  it('are a cluster each, from one small file', () => {
    settings('second');
    const [second] = readEnvironments(folder, {});
    const stack = new ProdStack(new App(), 'second', settingsOf(second));
    expect(Testing.synth(stack, true)).toContain('second-rabbitmq-3');
    expect(Object.keys(FEWEST).length).toBeLessThan(10);
  });
});
