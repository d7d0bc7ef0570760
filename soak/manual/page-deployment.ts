import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { stretched } from '../../scripts/time-limit';
import { listExamples } from '../../test/docs/examples';
import { ROOT } from '../../test/docs/repository';
import type { ManualSettings } from '../../test/e2e/apps/manual';
import { Deployment } from '../../test/e2e/support/deployment';

/** How long to poll for the effect of an example. */
export const WAIT = { timeout: stretched(120_000), interval: 2000 };

/** Returns the first program of a page of the manual, with all blocks that continue it. */
export function readProgram(page: string): string {
  const path = `docs/${page}.md`;
  const [example] = listExamples({ path, text: readFileSync(join(ROOT, path), 'utf8') });
  if (example === undefined) throw new Error(`${path} has no TypeScript`);
  return example.text;
}

/** Deploys programs of the manual on Docker. */
export class PageDeployment extends Deployment<ManualSettings> {
  public constructor(prefix: string, subnet: string) {
    super({ prefix, subnet, program: '' }, 'manual');
  }

  /** Deploys the main stack of a page's first program. Resolves to the output of `status`. */
  public async deployPage(page: string, edit = (text: string): string => text): Promise<string> {
    const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
    await this.outputOf({ program: ts.transpile(edit(readProgram(page)), compilerOptions) });
    return (await this.command('status')).output;
  }

  /** Runs a product's own tool on the group with this construct id. */
  public cli(group: string, ...words: readonly string[]): Promise<string> {
    return this.succeeds('cli', `${this.settings.prefix}-${group}`, '--', ...words);
  }

  /** Resolves to the URI that `connect` prints. */
  public async connect(group: string, user: string): Promise<string> {
    return (await this.brokers('connect', `${this.settings.prefix}-${group}`, '--user', user)).stdout.trim();
  }
}
