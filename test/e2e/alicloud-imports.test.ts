import { App } from 'cdktf';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { importBlocks } from '../../lib/command/import-blocks';
import { resourcesIn } from '../../lib/rollout/status/stack-resources';
import { parseSettings } from '../../lib/environments/settings';
import { ROOT } from '../../scripts/load';
import { startAlicloudProvider } from '../../simulator/lib';
import { ProdStack } from '../../stacks/prod';
import { resourcesAlone } from './support/resources-alone';
import { TerraformFolder } from './support/terraform';

const FILE = parse(readFileSync(join(ROOT, 'environments', 'prod.yaml'), 'utf8')) as object;

interface State {
  readonly resources: readonly {
    readonly type: string;
    readonly name: string;
    readonly instances: readonly { readonly attributes: { readonly id: string } }[];
  }[];
}

/** Fills in the ids that somebody would look up in the console. */
function filledIn(blocks: string, { resources }: State): string {
  return blocks.replace(/adopted_(\S+) = "FILL IN.*/g, (_, local: string) => {
    const found = resources.find(({ type, name }) => `${type}_${name}` === `alicloud_${local}`);
    return `adopted_${local} = "${found?.instances[0]?.attributes.id}"`;
  });
}

describe('the import blocks of a lost state', () => {
  it.each(['slb', 'nlb', 'haproxy-keepalived'])('find all resources behind %s', async (frontEnd) => {
    const [provider, folder] = [await startAlicloudProvider(), new TerraformFolder()];
    onTestFinished(() => {
      folder.remove();
      provider.stop();
    });
    const backup = { to: { kind: 'oss', bucket: 'backups' }, snapshots: {} };
    const settings = parseSettings('test', { ...FILE, frontEnd, backup });
    folder.write(resourcesAlone(new ProdStack(new App(), 'prod', settings)));
    const apply = async (): Promise<void> => {
      const { code, output } = await folder.apply(provider.environment);
      expect(code, output.slice(-4000)).toBe(0);
    };
    await apply();
    const state = JSON.parse(folder.state()) as State;
    const path = (name: string): string => join(folder.directory, name);
    rmSync(path('terraform.tfstate'));
    renameSync(path('main.tf.json'), path('cdk.tf.json'));
    writeFileSync(path('imports.tf'), filledIn(importBlocks(resourcesIn(folder.directory)), state));
    provider.journal.length = 0;
    await apply();
    expect(provider.journal.map(({ operation, type }) => `${operation} ${type}`)).toEqual([]);
  });
});
