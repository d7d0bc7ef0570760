import { App, Fn, TerraformStack, Testing } from 'cdktf';
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { confirm, RabbitMqCluster } from '../../../../lib';
import { AlibabaCloudProvider } from '../../../../lib/alicloud';
import {
  CONFIRM_CONTEXT,
  CONFIRMATION_VARIABLES,
  parseList,
} from '../../../../lib/core/model/deployment/confirmation';
import { StackConfirmations } from '../../../../lib/core/terraform/guards/confirmation';
import { PLATFORMS } from '../../platforms';

const createStack = (context?: unknown, id = 'prod'): TerraformStack =>
  new TerraformStack(new App({ context: { [CONFIRM_CONTEXT]: context } }), id);

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it.each([
  [' a, b,,a ', 'without', ['a', 'b']],
  ['a b\nc', 'startEmpty', ['a', 'b', 'c']],
  ['a b', undefined, ['a', 'b']],
  ['my backup/key, b', 'keyCopied', ['my backup/key', 'b']],
  [undefined, 'new', []],
] as const)('the list %j of %s is %j', (text, kind, entries) => {
  expect(parseList(text, kind)).toEqual(entries);
});

it('a stack has the confirmations of its code and its context, and not those of another stack', () => {
  const stack = createStack({ prod: { startEmpty: 'a, b' }, staging: { startEmpty: ['d'] } });
  confirm(stack, { startEmpty: ['b', 'c'] });
  expect(StackConfirmations.of(stack).listInCode('startEmpty')).toEqual(['a', 'b', 'c']);
});

it.each([
  ['prodd', 1],
  ['prod', 0],
  ['staging', 0],
])('entries for the stack %s cause %i warnings', (name, count) => {
  const stack = createStack({ [name]: { startEmpty: ['a'] } });
  StackConfirmations.of(stack).node.validate();
  expect(stack.node.metadata.filter(({ data }) => String(data).includes('Did you mean "prod"'))).toHaveLength(
    count,
  );
});

it.each([
  ['cache', 'an object for each stack'],
  [[], 'an object for each stack'],
  [{ startEmpty: ['cache'] }, 'write e.g. {"prod":{"startEmpty":["NAME"]}}'],
  [{ other: { startEmty: [] } }, 'did you mean startEmpty?'],
  [{ prod: { new: true } }, 'new must be a list of strings'],
  [{ prod: { new: [null] } }, 'new must be a list of strings'],
  [{ prod: { takeOver: ['brokers'] } }, 'must end with @ and an id, got "brokers"'],
  [{ prod: { keyCopied: ['backup/key'] } }, 'copy the entry that npx cdktf-brokers backup key prints'],
  [{ prod: { without: ['10.0.0.1@'] } }, 'must end with @ and an id'],
])('the context %j is rejected', (context, message) => {
  expect(() => PLATFORMS.SSH(createStack(context), 0)).toThrow(message);
});

it('confirm rejects a token, and anything but a stack', () => {
  for (const startEmpty of [[Fn.upper('a')], Fn.split(',', 'a')])
    expect(() => {
      confirm(createStack(), { startEmpty });
    }).toThrow('not known at synth');
  expect(() => {
    confirm(Testing.app() as never, {});
  }).toThrow('must be a stack');
});

it.each([
  ['Docker', 'takeOver'],
  ['SSH', 'without'],
  ['ECS', 'ignoreChecks'],
  ['shared ECS', 'ignoreChecks'],
] as const)(
  'a plan on %s has the variables, and another clone without them writes the files that it names',
  (platform, kind) => {
    const synthesise = (): { files: string[]; text: string } => {
      const clone = realpathSync(mkdtempSync(join(tmpdir(), 'brokers-clone-')));
      onTestFinished(() => {
        rmSync(clone, { recursive: true });
      });
      vi.spyOn(process, 'cwd').mockReturnValue(clone);
      vi.stubEnv('HOME', clone);
      const app = new App({
        outdir: join(clone, 'cdktf.out'),
        context: { cdktfJsonPath: join(clone, 'cdktf.json') },
      });
      const stack = new TerraformStack(app, 'prod');
      new AlibabaCloudProvider(stack, 'alicloud', { region: 'cn-hangzhou' });
      new RabbitMqCluster(stack, 'mq', { platform: PLATFORMS[platform](stack, 0) });
      app.synth();
      const folder = join(app.outdir, 'stacks/prod');
      const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
      return { files, text: readFileSync(join(folder, 'cdk.tf.json'), 'utf8').replaceAll('\\', '') };
    };
    const applying = synthesise();
    for (const variable of Object.values(CONFIRMATION_VARIABLES)) vi.stubEnv(variable, 'a@1, mq@1');
    const planning = synthesise();
    expect(applying.files).toEqual(planning.files);
    expect(planning.text).toContain(`"${kind}":["a@1","mq@1"]`);
    expect(planning.text).toContain('"startsEmpty":true');
  },
);
