import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { ROOT } from './repository';

const PATH = join(ROOT, 'stacks', 'snippet.ts');
const { exports: ENTRIES } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  exports: object;
};
/** Only the entries of the package, so that an import from any other folder fails. */
const PATHS = Object.fromEntries(
  Object.keys(ENTRIES).map((entry) => [join('cdktf-brokers', entry), [join(ROOT, 'lib', entry, 'index.ts')]]),
);
const parsed = new Map<string, ts.SourceFile | undefined>();

/** Returns the compiler's errors for `text`, with the package's name mapped to the source. */
export function problemsOf(text: string): string[] {
  return compile(text).map(({ message }) => message);
}

/** Works as `problemsOf`, and also returns the text of the line that has each error. */
export function compile(text: string): { readonly line: string; readonly message: string }[] {
  const { config } = ts.readConfigFile(join(ROOT, 'tsconfig.json'), (path) => ts.sys.readFile(path)) as {
    config: { compilerOptions: object };
  };
  const { options } = ts.convertCompilerOptionsFromJson(
    {
      ...config.compilerOptions,
      incremental: false,
      tsBuildInfoFile: null,
      types: ['node'],
      noUnusedLocals: false,
      paths: PATHS,
    },
    ROOT,
  );
  const host = ts.createCompilerHost(options);
  const read = host.getSourceFile.bind(host);
  host.getSourceFile = (name, version) => {
    if (name === PATH) return ts.createSourceFile(name, text, version);
    if (!parsed.has(name)) parsed.set(name, read(name, version));
    return parsed.get(name);
  };
  const program = ts.createProgram([PATH], options, host);
  const snippet = program.getSourceFile(PATH);
  return [
    ...program.getOptionsDiagnostics(),
    ...program.getSyntacticDiagnostics(snippet),
    ...program.getSemanticDiagnostics(snippet),
  ].map(({ messageText, start = 0 }) => ({
    line: text
      .slice(text.lastIndexOf('\n', start) + 1)
      .split('\n', 1)
      .join(''),
    message: ts.flattenDiagnosticMessageText(messageText, '\n'),
  }));
}
