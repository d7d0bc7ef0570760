/** Renders the program of a full cluster from the lines that `init` writes, so that it has their settings. */
import { join } from 'node:path';
import { STARTERS } from '../../lib/command/init/product-starters';
import { BenchError } from '../command';
import { PREFIX, ROOT, SUBNET } from '../names';

/** The name of the cluster, with which the names of its hosts begin. */
export const CLUSTER = `${PREFIX}full`;
/** Declares `pair` in front of `cluster`. */
export const PAIR = `const pair = new brokers.HaproxyPair(stack, 'front', { platform, name: '${PREFIX}front', listeners: cluster.listeners() });`;

/** What the benchmark adds to the program of `init`. */
export interface Declaration {
  /** The argument of `init`. */
  readonly kind: string;
  /** More options of the cluster. */
  readonly props: object;
  /** Statements that follow the declaration of `cluster`. */
  readonly lines: readonly string[];
  /** An expression for the address that clients connect to. */
  readonly endpoint: string;
}

/** Renders CommonJS. @throws BenchError if `init` has no such cluster */
export function renderProgram({ kind, props, lines, endpoint }: Declaration): string {
  const starter = STARTERS[kind]?.lines.join('\n') ?? '';
  const options = `'${kind}', { platform`;
  if (!starter.includes(options)) throw new BenchError(`the program of init ${kind} has no "${options}"`);
  return [
    `const load = require('node:module').createRequire(${JSON.stringify(join(ROOT, 'package.json'))});`,
    "const { App, TerraformOutput, TerraformStack } = load('cdktf');",
    "const brokers = load('./dist/lib');",
    "const images = load('./dist/stacks/images').localImages();",
    'const app = new App();',
    "const stack = new TerraformStack(app, 'local');",
    `const platform = new brokers.DockerPlatform(stack, 'docker', { images, subnet: '${SUBNET}', networkName: '${CLUSTER}', removalPolicy: 'delete' });`,
    starter.replace(options, `${options}, ...${JSON.stringify({ name: CLUSTER, ...props })}`),
    ...lines,
    'const addresses = cluster.nodes.map(({ address }) => address);',
    `const value = { endpoint: ${endpoint}, addresses, user: cluster.administratorName, password: cluster.administratorPassword.value };`,
    "new TerraformOutput(stack, 'access', { value, sensitive: true });",
    'app.synth();',
    '',
  ].join('\n');
}
