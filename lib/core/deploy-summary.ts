import { AnnotationMetadataEntryType, Lazy, TerraformOutput, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { withCommandPrefix } from './model/command-prefix';
import { shellQuote } from './node/container-options';
import { SummaryClients, summaryEntriesIn } from './summary-entries';
import { terraformText, TOKEN } from './terraform/expressions/text';
import { guardStack } from './terraform/guards/guards';

const WARNING: string = AnnotationMetadataEntryType.WARN;

/**
 * Adds three outputs that are printed at the end of every deploy. None contains a secret.
 * - `addresses`: where the clients of each cluster connect, and its web page if that can be reached.
 * - `next`: the commands that print their credentials.
 * - `notices`: the synth's warnings and any remaining manual steps, such as firewall ports to open.
 *
 * It covers the whole stack, including constructs that are added later, and adding it restarts nothing.
 * `npx cdktf output` prints the outputs again. They do not include what a deploy finds on the hosts: that is
 * in the deploy's log, and `status` and `check` report the current state.
 */
export class DeploySummary extends Construct {
  public constructor(scope: Construct, id: string) {
    super(scope, id);
    guardStack(this);
    const stack = TerraformStack.of(this);
    // CDKTF prints nested outputs after those of the stack itself, in alphabetical order.
    for (const [name, linesOf] of Object.entries({ addresses, next, notices })) {
      const produce = (): string => terraformText(withCommandPrefix(formatOutputValue(linesOf(stack))));
      new TerraformOutput(this, name, { value: Lazy.stringValue({ produce }) });
    }
  }
}

/** Multi-line values start on the line below the output's name. */
function formatOutputValue(lines: readonly string[]): string {
  const text = lines.join('\n') || 'none';
  return text.includes('\n') ? `\n${text.replace(/^/gm, '  ')}` : text;
}

function clientsIn(stack: TerraformStack): readonly SummaryClients[] {
  return summaryEntriesIn(stack).flatMap(({ clients }) => clients ?? []);
}

function addresses(stack: TerraformStack): readonly string[] {
  return clientsIn(stack).flatMap(({ group, endpoints, hasTls, pageUrl }) => [
    `${group}: ${endpoints}${hasTls ? ' (TLS)' : ''}`,
    ...(pageUrl === undefined ? [] : [`${group} web page: ${pageUrl}`]),
  ]);
}

function next(stack: TerraformStack): readonly string[] {
  const isOnly = stack.node.root.node.findAll().filter((each) => TerraformStack.isStack(each)).length === 1;
  const command = `npx cdktf-brokers connect${isOnly ? '' : ` ${stack.node.id}`}`;
  return clientsIn(stack).flatMap(({ group, user, hasTls, pageUrl }) => [
    ...(user === undefined
      ? []
      : [`${command} ${group} --user ${shellQuote(user)}${hasTls ? ' --tls' : ''}`]),
    ...(pageUrl === undefined ? [] : [`${command} ${group} --page`]),
  ]);
}

function notices(stack: TerraformStack): readonly string[] {
  const warnings = stack.node.findAll().flatMap(({ node }) =>
    node.metadata
      .filter(({ type }) => type === WARNING)
      // A token in a warning may stand for a secret.
      .map(({ data }) => `${node.path}: ${String(data).replace(TOKEN, '(known after apply)')}`),
  );
  return [...new Set([...summaryEntriesIn(stack).flatMap(({ notice }) => notice ?? []), ...warnings])];
}
