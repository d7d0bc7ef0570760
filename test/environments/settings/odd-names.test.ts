/** A name that synth accepts reaches the requests as written, from YAML as from TypeScript. */
import * as fc from 'fast-check';
import { App } from 'cdktf';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ValidationError } from '../../../lib/core/model/errors';
import { EnvironmentStack } from '../../../lib/environments';
import { KafkaCluster } from '../../../lib/kafka/cluster';
import { RabbitMqCluster } from '../../../lib/rabbitmq/cluster';
import { writeStack } from '../../written-stack';
import { readWithCluster } from './written-environment';

const NUMBERS = ['0571', '571', '1.10', '1e3', '0x1F', '0o17', '1_000', '-0', '.inf', '1234567890123456789'];
const WORDS = ['True', 'no', 'null', '2027-01-07', '10:30', 'constructor', 'prototype', '__proto__'];
const MEMBERS = ['toString', 'hasOwnProperty', 'valueOf', 'length', 'resolve', 'toJSON'];
const TEXTS = ['${var.a}', '%{ if a }', '$(id)', 'a#b', 'a"b', "a'b", 'a\\b', '订单', 'e\u0301', '😀', 'a b'];
const oddText = fc.oneof(
  fc.constantFrom(...NUMBERS, ...WORDS, ...MEMBERS, ...TEXTS),
  fc.stringMatching(/^[+-]?[0-9]{1,20}(?:[.e][0-9]{1,2})?$/),
);

type Declarer = Pick<RabbitMqCluster, 'addQueue' | 'addVhost' | 'addExchange'> &
  Pick<KafkaCluster, 'addTopic'>;

interface Declaration {
  readonly product: string;
  /** Returns the lines for a text that is already in YAML's syntax. */
  readonly yaml: (text: string) => readonly string[];
  readonly add: (cluster: Declarer, text: string) => unknown;
}

const DECLARATIONS: Readonly<Record<string, Declaration>> = {
  'a queue': {
    product: 'rabbitmq',
    yaml: (text) => ['queues:', `  ${text}: {}`],
    add: (cluster, text) => cluster.addQueue(text),
  },
  'a vhost': {
    product: 'rabbitmq',
    yaml: (text) => ['vhosts:', `  ${text}: {}`],
    add: (cluster, text) => cluster.addVhost(text),
  },
  'the key and the value of an argument': {
    product: 'rabbitmq',
    yaml: (text) => ['exchanges:', '  e:', '    arguments:', `      ${text}: ${text}`],
    add: (cluster, text) => cluster.addExchange('e', { arguments: { [text]: text } }),
  },
  'a topic': {
    product: 'kafka',
    yaml: (text) => ['topics:', `  ${text}: {}`],
    add: (cluster, text) => cluster.addTopic(text),
  },
};

/** Returns the text of all requests, or nothing if synth refuses. */
function synthesise(
  { product, add }: Declaration,
  lines: readonly string[],
  added?: string,
): string | undefined {
  try {
    const folder = writeStack((app: App) => {
      const stack = new EnvironmentStack(app, 'prod', readWithCluster(product, ...lines));
      const cluster = stack.node
        .findAll()
        .find((each) => each instanceof RabbitMqCluster || each instanceof KafkaCluster);
      if (added !== undefined) add(cluster as unknown as Declarer, added);
      return stack;
    });
    return globSync(join(folder, 'requests/*'))
      .toSorted()
      .map((path) => readFileSync(path, 'utf8'))
      .join('\n');
  } catch (error) {
    if (error instanceof ValidationError) return undefined;
    throw error;
  }
}

/** Lists the keys and strings of JSON, and of the JSON within its strings. */
function listTexts(json: string): readonly string[] {
  return (json.match(/"[^"\\]*(?:\\.[^"\\]*)*"/g) ?? []).flatMap((quoted) => {
    const text = JSON.parse(quoted) as string;
    return /^\{\s+"/.test(text) ? listTexts(text) : text;
  });
}

it.each(Object.entries(DECLARATIONS))(
  '%s is synthesised as written, or refused',
  { timeout: 120_000 },
  async (_, declaration) => {
    const count = (requests: string | undefined, text: string): number =>
      listTexts(requests ?? '').filter((each) => each === text).length;
    const without = synthesise(declaration, []);
    await fc.assert(
      fc.property(oddText, (text) => {
        const typed = synthesise(declaration, [], text);
        if (typed !== undefined) expect(count(typed, text)).toBeGreaterThan(count(without, text));
        const quoted = synthesise(declaration, declaration.yaml(JSON.stringify(text)));
        if (!/^(?:constructor|prototype|__proto__)$/.test(text)) expect(quoted === typed).toBe(true);
        else expect(quoted).toBeUndefined();
        const plain = synthesise(declaration, declaration.yaml(text));
        if (plain !== undefined) expect(count(plain, text)).toBeGreaterThan(count(without, text));
      }),
      { numRuns: 5, examples: [['0571'], ['__proto__']] },
    );
  },
);
