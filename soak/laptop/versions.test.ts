import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, firstCommands, sectionsOf } from '../../test/docs/repository';
import { succeeding } from '../../test/e2e/support/first-project';
import { Laptop, NEWEST, Tools } from './laptop';

const [INSTALL, INIT] = firstCommands();
/** Needs neither Docker nor a provider. */
const APP = `const { App, TerraformResource, TerraformStack } = require('cdktf');
const app = new App();
new TerraformResource(new TerraformStack(app, 'small'), 'data', { terraformResourceType: 'terraform_data' });
app.synth();
`;
/** Without install scripts, the CLI has no node-pty. */
const BARE_INSTALL = 'npm install --save-dev --ignore-scripts cdktf-cli@0.21';

async function laptopWith(tools: Tools): Promise<Laptop> {
  const laptop = await Laptop.create(tools);
  onTestFinished(() => {
    laptop.remove();
  });
  return laptop;
}

/** Dismisses a deploy of `APP` in a terminal, approves the next, previews, and destroys. */
async function expectCliToWork(laptop: Laptop, folder: string): Promise<void> {
  writeFileSync(join(folder, 'small.cjs'), APP, { mode: 0o644 });
  for (const [command, answer, told] of [
    ['deploy', 'Dismiss', 'Apply cancelled'],
    ['deploy', 'Approve', '1 added'],
    ['diff', undefined, 'No changes.'],
    ['destroy', 'Approve', '1 destroyed'],
  ] as const) {
    const line = `npx cdktf ${command} --app 'node small.cjs'`;
    const { code, output, hasAsked } = await laptop.inTerminal(folder, line, answer);
    expect(output).toContain(told);
    expect({ code, hasAsked }, output).toEqual({ code: 0, hasAsked: answer !== undefined });
  }
}

// readme.test.ts tests the newest Node.js and npm.
describe("the README's install and init, without a compiler", () => {
  it('work with npm 11, in an empty folder below another project', async () => {
    const laptop = await laptopWith({ node: 26, npm: 11 });
    const parent = await laptop.folder('parent', { 'package.json': '{ "overrides": { "ms": "2.1.3" } }' });
    const folder = await laptop.folder('parent/empty');
    await succeeding(laptop.run(folder, INSTALL));
    expect(await succeeding(laptop.run(folder, INIT))).toContain(join(parent, 'package.json'));
    expect(readFileSync(join(parent, 'package.json'), 'utf8')).toMatch(/"overrides":\s*{\s*"ms":\s*"2.1.3",/);
    await succeeding(laptop.run(folder, 'npx cdktf synth'));
    await expectCliToWork(laptop, folder);
  });

  it('work with npm 12 by the commands of --no-install, and in the next npm ci', async () => {
    const laptop = await laptopWith({ node: 26, npm: 12 });
    const folder = await laptop.folder('empty');
    await succeeding(laptop.run(folder, INSTALL));
    const printed = await succeeding(laptop.run(folder, `${INIT} --no-install`));
    expect(existsSync(join(folder, 'node_modules/cdktf-cli'))).toBe(false);
    for (const line of [...(printed.match(/^ {2}npm .*/gm) ?? []), 'npm ci', 'npx cdktf synth'])
      await succeeding(laptop.run(folder, line));
    await expectCliToWork(laptop, folder);
  });
});

it("the manual's commands repair a project whose CLI has no node-pty", async () => {
  const laptop = await laptopWith({ node: 26, npm: 11 });
  const folder = await laptop.folder('earlier', {
    'cdktf.json': '{ "language": "typescript", "app": "true", "sendCrashReports": "false" }',
  });
  await succeeding(laptop.run(folder, BARE_INSTALL));
  expect((await laptop.run(folder, 'npx cdktf synth')).output).toContain('pty.node');
  const section = sectionsOf('docs/composition.md').get('An existing project') ?? '';
  await succeeding(laptop.run(folder, codeOf(section).find(({ language }) => language === 'sh')?.text ?? ''));
  await expectCliToWork(laptop, folder);
});

it('a checkout works on the newest Node.js and npm', async () => {
  const laptop = await laptopWith(NEWEST);
  await succeeding(laptop.run(laptop.repository, 'npm ci'));
  expect(await succeeding(laptop.run(laptop.repository, 'npx cdktf list'))).toMatch(/\bprod\b/);
  await expectCliToWork(laptop, laptop.repository);
});
