import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import * as library from '../../lib';
import * as alicloud from '../../lib/alicloud';
import * as environments from '../../lib/environments';
import * as extend from '../../lib/extend';
import { REQUESTS } from '../rollout/requests';

const installed = createRequire(__filename);
const OWN: Readonly<Record<string, unknown>> = {
  'cdktf-brokers': library,
  'cdktf-brokers/alicloud': alicloud,
  'cdktf-brokers/environments': environments,
  'cdktf-brokers/extend': extend,
};

/** A stack as Terraform gets it. */
export interface SynthesisedStack {
  readonly resource: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
  readonly output?: Readonly<Record<string, { readonly value: unknown }>>;
  readonly moved?: readonly { readonly from: string; readonly to: string }[];
  readonly removed?: readonly { readonly from: string }[];
}

/** Runs the application `text` against the source and returns its stack `messaging`, or else `prod`. */
export function synthesise(text: string): SynthesisedStack {
  const output = mkdtempSync(join(tmpdir(), 'program-'));
  process.env['CDKTF_OUTDIR'] = output;
  try {
    const { outputText } = ts.transpileModule(text, {
      compilerOptions: { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 },
    });
    // eslint-disable-next-line @typescript-eslint/no-implied-eval -- the application is what is tested
    const application = new Function('require', 'exports', outputText) as (
      require: (name: string) => unknown,
      exports: object,
    ) => void;
    application((id) => OWN[id] ?? installed(id), {});
    const name = existsSync(join(output, 'stacks', 'messaging')) ? 'messaging' : 'prod';
    const requests = join(output, 'stacks', name, 'requests');
    if (existsSync(requests)) cpSync(requests, join(REQUESTS, 'requests'), { recursive: true });
    return JSON.parse(readFileSync(join(output, 'stacks', name, 'cdk.tf.json'), 'utf8')) as never;
  } finally {
    delete process.env['CDKTF_OUTDIR'];
    rmSync(output, { recursive: true });
  }
}
