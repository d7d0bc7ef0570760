import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../../docs/repository';
import { Deployment } from '../support/deployment';

/**
 * Makes the next command of `deployment` run the TypeScript program `text`, with this checkout as the
 * package.
 */
export function useProgram(deployment: Deployment, text: string): void {
  const modules = join(deployment.directory, 'node_modules');
  if (!existsSync(modules)) {
    mkdirSync(modules);
    symlinkSync(ROOT, join(modules, 'cdktf-brokers'));
    symlinkSync(join(ROOT, 'node_modules/cdktf'), join(modules, 'cdktf'));
  }
  const file = join(deployment.directory, 'main.cjs');
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  writeFileSync(file, ts.transpileModule(text, { compilerOptions }).outputText);
  deployment.use(file);
}
