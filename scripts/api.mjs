// `npm run api`: writes the API report and the API reference, for all entries of the package.
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { readArguments } from './setup/arguments.mjs';
import { ROOT, SETUP, made } from './setup/paths.mjs';
import { SetupError, runMain, say } from './setup/report.mjs';
import { setUp } from './setup/setup.mjs';

const REPORT_FOLDER = 'test/golden';
const REPORT = `${REPORT_FOLDER}/cdktf-brokers.api.md`;
const REFERENCE = 'api-reference';
const HELP = `Usage: npm run api [-- OPTION]

Writes the API reference to ${REFERENCE}/index.html, from the doc comments.
It leaves out the names that are tagged @deprecated or @hidden.
Updates the API report, ${REPORT}, which lists every public signature.

  --check   only compare the report with the last build
  --help    print this

Exit code: 0 done, 1 failed or out of date, 2 wrong usage.`;

const PACKAGE = join(ROOT, 'package.json');
const ENTRIES = Object.entries(JSON.parse(readFileSync(PACKAGE, 'utf8')).exports)
  .filter(([, { types }]) => types !== undefined)
  .map(([path, { types }]) => ({ name: path === '.' ? 'index' : path.slice(2), file: join(ROOT, types) }));

/** Writes a project whose one module exports each entry as a namespace: API Extractor reads one module. */
function writeProject() {
  const folder = made(join(SETUP, 'api'));
  const [module, tsconfig] = [join(folder, 'entries.d.ts'), join(folder, 'tsconfig.json')];
  const lines = ENTRIES.map(({ name, file }) => {
    const path = relative(folder, file).replace(/\.d\.ts$/, '');
    return `import * as ${name} from '${path}';\nexport { ${name} };\n`;
  });
  writeFileSync(module, lines.join(''));
  const compilerOptions = { module: 'node16', lib: ['es2022'], types: [], strict: true, skipLibCheck: true };
  writeFileSync(tsconfig, JSON.stringify({ compilerOptions, files: [module] }));
  return { folder, module, tsconfig };
}

async function report({ folder, module, tsconfig }, check) {
  const { Extractor, ExtractorConfig } = await import('@microsoft/api-extractor');
  const config = ExtractorConfig.prepare({
    packageJsonFullPath: PACKAGE,
    configObject: {
      projectFolder: ROOT,
      mainEntryPointFilePath: module,
      compiler: { tsconfigFilePath: tsconfig, skipLibCheck: true },
      newlineKind: 'lf',
      apiReport: {
        enabled: true,
        reportFileName: 'cdktf-brokers',
        reportFolder: join(ROOT, REPORT_FOLDER),
        reportTempFolder: folder,
        includeForgottenExports: true,
      },
    },
  });
  const { succeeded } = Extractor.invoke(config, { localBuild: !check, printApiReportDiff: check });
  if (succeeded) return;
  throw new SetupError(
    check ? `${REPORT} is out of date: run npm run api, and commit it.` : `${REPORT} was not written.`,
  );
}

/** TypeDoc prefers the comment of a declaration to that of its export, which may have the tag. */
function findDeprecatedExports(context, module) {
  const checker = context.programs[0].getTypeChecker();
  const deprecated = checker
    .getExportsOfModule(context.getSymbolFromReflection(module))
    .filter((symbol) => symbol.getJsDocTags(checker).some(({ name }) => name === 'deprecated'))
    .map(({ name }) => name);
  return (module.children ?? []).filter(({ name }) => deprecated.includes(name));
}

async function reference({ tsconfig }) {
  const { Application, Comment, CommentTag, Converter, ReflectionKind } = await import('typedoc');
  const typedoc = await Application.bootstrap({
    // A name is documented under the first entry that exports it, and the main entry re-exports `extend`.
    entryPoints: [...ENTRIES]
      .sort((a, b) => Number(b.name === 'extend') - Number(a.name === 'extend'))
      .map(({ file }) => file),
    groupOrder: ['Classes', 'Props', '*', 'References'],
    navigation: { includeGroups: true },
    tsconfig,
    readme: 'none',
    disableSources: true,
    excludeExternals: true,
    includeVersion: true,
  });
  typedoc.converter.on(Converter.EVENT_RESOLVE_BEGIN, (context) => {
    const { project } = context;
    for (const each of Object.values(project.reflections))
      if (each.isDeclaration() && each.isDeprecated()) project.removeReflection(each);
    for (const module of project.children)
      for (const each of findDeprecatedExports(context, module)) project.removeReflection(each);
    const taken = new Set(
      project
        .getReflectionsByKind(ReflectionKind.ConstructorSignature)
        .flatMap(({ parameters = [] }) => parameters.map(({ type }) => type?.name)),
    );
    for (const member of project.children.flatMap(({ children = [] }) => children)) {
      const isProps = taken.has(member.name) && /(Props|Options)$/.test(member.name);
      if (!isProps) continue;
      member.comment ??= new Comment();
      member.comment.blockTags.push(new CommentTag('@group', [{ kind: 'text', text: 'Props' }]));
    }
  });
  const project = await typedoc.convert();
  if (project !== undefined) await typedoc.generateDocs(project, join(ROOT, REFERENCE));
  if (typedoc.logger.hasErrors()) throw new SetupError('The API reference was not written.');
  say(`wrote ${REFERENCE}/index.html`);
}

const { check = false } = readArguments(HELP, { check: { type: 'boolean' } });
await runMain(async () => {
  if (!check) await setUp({ engine: false });
  const project = writeProject();
  await report(project, check);
  if (!check) await reference(project);
  return 0;
});
