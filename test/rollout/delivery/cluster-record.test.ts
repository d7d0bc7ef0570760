/** Applies a `ClusterRecord` with the real Terraform. A shell command stands in for the agent. */
import { App, LocalExecProvisioner, TerraformStack, Testing } from 'cdktf';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { confirm } from '../../../lib';
import { GroupSpec } from '../../../lib/core/model/hosts/host';
import { TerraformData } from '../../../lib/core/terraform/blocks/terraform-data';
import { AgentInput } from '../../../lib/rollout/agent/input';
import { ClusterRecord } from '../../../lib/rollout/delivery/cluster-record';
import { InputTemplate, renderInput } from '../../../lib/rollout/delivery/input-template';
import { GuardedState } from '../../core/terraform/guards/guarded-stack';

interface Deploy {
  readonly fails?: boolean;
  readonly revision?: number;
  readonly startEmpty?: readonly string[];
  readonly hasData?: boolean;
}

let folder: string;
let state: GuardedState;

function synthesise({ fails = false, revision = 0, startEmpty = [], hasData = true }: Deploy = {}): object {
  const stack = new TerraformStack(new App(), 'prod');
  const run = (input: InputTemplate): LocalExecProvisioner => ({
    type: 'local-exec',
    command: `case $INPUT in *'"isSkipped":true'*) exit 0; esac; echo "$INPUT" >>${folder}/log; ${String(!fails)}`,
    environment: { INPUT: renderInput(input) },
  });
  const spec = { name: 'mq', hosts: [{ services: [hasData ? { stores: {} } : {}] }] };
  const record = new ClusterRecord(stack, spec as unknown as GroupSpec, run);
  const triggersReplace = { revision, ...record.triggers };
  record.comeJustBefore(
    new TerraformData(stack, 'roll-out', { triggersReplace, provisioners: [run(record.input)] }),
  );
  // Terraform rejects a count that the plan does not know.
  new TerraformData(stack, 'known', {}).addOverride(
    'count',
    `\${length(regexall("neither", tostring(${record.isDeployed})))}`,
  );
  confirm(stack, { startEmpty });
  return { ...(JSON.parse(Testing.synth(stack, true)) as object), terraform: undefined };
}

/** Lists what each roll-out of the deploy may do on empty disks. */
async function deploy(options: Deploy = {}, ...args: readonly string[]): Promise<readonly string[]> {
  writeFileSync(join(folder, 'log'), '');
  const error = await state.apply(synthesise(options), ...args);
  expect(error).toMatch(options.fails === true ? /local-exec provisioner error/ : /^$/);
  return readFileSync(join(folder, 'log'), 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const { isNew = false, startsEmpty = false } = (JSON.parse(line) as AgentInput).cluster ?? {};
      if (isNew) return 'bootstrap';
      return startsEmpty ? 'start empty' : 'reject';
    });
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'cluster-record-'));
  state = new GuardedState();
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it('a cluster is new until one roll-out has succeeded, and never again', async () => {
  expect(await deploy({ fails: true })).toEqual(['bootstrap']);
  expect(await deploy({ startEmpty: ['mq'] })).toEqual(['bootstrap']);
  expect(state.folder.plan()).toBe('empty');
  expect(await deploy({ revision: 1, startEmpty: ['mq'], fails: true })).toEqual(['reject']);
  expect(await deploy({ revision: 1 })).toEqual(['reject']);
});

it('a cluster is still new if a killed Terraform has stored the first step', async () => {
  await deploy({}, '-target=terraform_data.bootstrap');
  expect(await deploy({ fails: true })).toEqual(['bootstrap']);
  expect(await deploy()).toEqual(['bootstrap']);
  expect(await deploy({ revision: 1 })).toEqual(['reject']);
});

it('a cluster of release 0.4.0 is not new, even during the upgrade', async () => {
  await state.apply({ resource: { terraform_data: { 'first-deploy': { input: '${plantimestamp()}' } } } });
  expect(await deploy({ fails: true })).toEqual(['reject']);
  expect(await deploy()).toEqual(['reject']);
  expect(state.folder.plan()).toBe('empty');
});

it('a confirmation in the code holds until one roll-out has succeeded with it', async () => {
  await deploy();
  expect(await deploy({ startEmpty: ['mq-2, mq'], fails: true })).toEqual(['start empty']);
  expect(await deploy({ startEmpty: ['mq'] })).toEqual(['start empty', 'reject']);
  expect(state.folder.plan()).toBe('empty');
  expect(await deploy({ startEmpty: ['mq'], revision: 1 })).toEqual(['reject']);
  expect(await deploy({ startEmpty: ['mq', 'mq@${2}'], revision: 1 })).toEqual(['start empty', 'reject']);
  expect(await deploy({ startEmpty: ['mq'], revision: 1 })).toEqual([]);
});

it('the variable holds until one roll-out has succeeded with it, also if a deploy without it follows', async () => {
  await deploy();
  vi.stubEnv('BROKERS_START_EMPTY', 'other@monday, mq@monday');
  expect(await deploy({ fails: true })).toEqual(['start empty']);
  expect(await deploy()).toEqual(['start empty', 'reject']);
  expect(await deploy({ revision: 1 })).toEqual(['reject']);
  vi.unstubAllEnvs();
  expect(await deploy({ revision: 1 })).toEqual([]);
  vi.stubEnv('BROKERS_START_EMPTY', 'mq@monday');
  expect(await deploy({ revision: 2 })).toEqual(['reject']);
  vi.stubEnv('BROKERS_START_EMPTY', 'mq@friday');
  expect(await deploy({ revision: 2 })).toEqual(['start empty', 'reject']);
});

it('a group without data has only its usual roll-out', async () => {
  expect(await deploy({ hasData: false, startEmpty: ['mq'] })).toEqual(['bootstrap']);
  expect(await deploy({ hasData: false, revision: 1 })).toEqual(['reject']);
  expect(state.folder.plan()).toBe('empty');
});
