// Plans on states in which the default names omit the wrapper. No machine boots.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { must } from '../../scripts/command';
import { startAlicloudProvider } from '../../simulator/lib';
import { synthesise } from './apps/wrapped';
import { PREVIOUS_RELEASE } from './contract/upgrade';
import { EarlierVersion } from './support/earlier-version';
import { withoutCommands } from './support/resources-alone';
import { TerraformFolder } from './support/terraform';
import { joinLines } from './support/terraform-output';

const APP = 'test/e2e/apps/wrapped';
/** Every cloud resource but the alarm rules, which 0.3.0 has for each host instead of each machine. */
const KEPT = /^alicloud_(?!cloud_monitor_service_metric_alarm_rule)/;

async function startCloud(): Promise<{ folder: TerraformFolder; environment: NodeJS.ProcessEnv }> {
  const [provider, folder] = [await startAlicloudProvider(), new TerraformFolder()];
  onTestFinished(() => {
    folder.remove();
    provider.stop();
  });
  return { folder, environment: provider.environment };
}

function parse(json: string): object {
  return withoutCommands(JSON.parse(json) as object);
}

describe('constructs in a wrapper', () => {
  it.each([
    ['the first release with shared machines', 'a9ac1bb9'],
    ['the previous release', PREVIOUS_RELEASE],
  ])(
    'that %s has deployed keep their cloud resources, once the plan has the names it asks for',
    async (_, commit) => {
      const earlier = await EarlierVersion.at(commit, { onEngine: false, program: `${APP}.ts` });
      onTestFinished(() => {
        earlier.remove();
      });
      const { folder, environment } = await startCloud();
      const script = `console.log(require(${JSON.stringify(earlier.compiled(APP))}).synthesise())`;
      folder.write(parse(await must(process.execPath, '-e', script)));
      expect(await folder.apply(environment)).toMatchObject({ code: 0 });
      rmSync(join(folder.directory, '.terraform'), { recursive: true, force: true });

      for (const [names, line] of [
        [{ alarms: 'prod-alarms' }, "set name: 'prod-shared' on the platform"],
        [{ shared: 'prod-shared' }, "Set name: 'prod-alarms' on those alarms"],
      ] as const) {
        folder.write(parse(synthesise({ names })));
        const { code, output } = await folder.plan(environment);
        expect([code, joinLines(output)]).toEqual([1, expect.stringContaining(line)]);
      }

      folder.write(parse(synthesise({ names: { shared: 'prod-shared', alarms: 'prod-alarms' } })));
      const deleted = (await folder.plannedChanges(environment)).filter(
        ({ address, change }) => KEPT.test(address) && change.actions.includes('delete'),
      );
      expect(deleted.map(({ address }) => address)).toEqual([]);
      expect(await folder.apply(environment)).toMatchObject({ code: 0 });
    },
  );

  it('that are new need no names', async () => {
    const { folder, environment } = await startCloud();
    folder.write(parse(synthesise()));
    expect(await folder.apply(environment)).toMatchObject({ code: 0 });
    expect(folder.state()).toContain('"alarm_contact_group_name": "prod-team-alarms"');
    expect(await folder.plan(environment)).not.toMatchObject({ code: 1 });
  });
});
