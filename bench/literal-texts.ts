import { LocalExec, SynthesisedLocalStack } from './synthesised-stack';

/** Stands for the id of the image of a group in a text for the agent. */
export const IMAGE_MARKER = '@@image@@';

/** What stands in a host's files: long texts that nobody writes into code. */
export interface HostTexts {
  /** Files by the path where they take effect. */
  readonly files: Readonly<Record<string, string>>;
  /** Digests of the scripts by name. */
  readonly scripts: Readonly<Record<string, string>>;
}

/** A group as the agent reads it. */
export interface GroupTexts {
  /** For a roll-out, with markers where Terraform puts something in. */
  readonly group: string;
  /** For the end of its members. */
  readonly members: string;
  /** Terraform's expression of the texts of all scripts. */
  readonly scripts: string;
}

/** The literal texts of the local stack. */
export interface LiteralTexts {
  readonly images: { readonly rabbitmq: string; readonly proxy: string };
  readonly beginning: string;
  readonly preflight: string;
  readonly declaredGroups: string;
  readonly containerRemoval: string;
  /** By the name of the host. */
  readonly hosts: Readonly<Record<string, HostTexts>>;
  /** By the name of the group. */
  readonly groups: Readonly<Record<string, GroupTexts>>;
}

/** Takes the texts out of the local stack. */
export function literalTexts(stack: SynthesisedLocalStack): LiteralTexts {
  const hosts = stack.agentRequests().flatMap(({ group }) => group.hosts);
  return {
    images: { rabbitmq: imageOf(stack, 'rabbitmq-1'), proxy: imageOf(stack, 'proxy-1') },
    beginning: stack.agentCommands('begin')[0]?.environment['BROKERS_BEGINNING'] ?? '',
    preflight: stack.agentCommands('preflight')[0]?.environment['BROKERS_PREFLIGHT'] ?? '',
    declaredGroups: stack.agentCommands('remove-others')[0]?.environment['BROKERS_GROUPS'] ?? '',
    containerRemoval: stack.agentCommands('remove-platform')[0]?.environment['BROKERS_PLATFORM'] ?? '',
    hosts: Object.fromEntries(hosts.map(({ name }) => [name, hostTexts(stack, name)])),
    groups: Object.fromEntries(stack.agentCommands('roll-out').map((rollOut) => groupTexts(stack, rollOut))),
  };
}

function imageOf(stack: SynthesisedLocalStack, host: string): string {
  const hosts = stack.agentRequests().flatMap(({ group }) => group.hosts);
  const service = hosts.find(({ name }) => name === host)?.services[0];
  if (service === undefined) throw new Error(`the stack has no host ${host}`);
  return stack.argumentOf(service.settings.image, 'name');
}

function hostTexts({ resources }: SynthesisedLocalStack, host: string): HostTexts {
  for (const [address, data] of Object.entries(resources['terraform_data'] ?? {})) {
    if (!address.includes(`_${host}-files_`)) continue;
    const { files, scripts } = (data as { readonly triggers_replace: HostTexts }).triggers_replace;
    return { files, scripts };
  }
  throw new Error(`the stack shows no files of ${host}`);
}

function groupTexts(stack: SynthesisedLocalStack, { environment }: LocalExec): [string, GroupTexts] {
  const group = environment['BROKERS_GROUP'] ?? '';
  const name = nameIn(group);
  const leave = stack
    .agentCommands('leave')
    .map((each) => each.environment['BROKERS_GROUP'] ?? '')
    .find((text) => nameIn(text) === name);
  return [
    name,
    {
      group: group.replace(/\$\{docker_image\.[^}]+\}/g, IMAGE_MARKER),
      members: leave ?? '',
      scripts: environment['BROKERS_SCRIPTS'] ?? '',
    },
  ];
}

function nameIn(json: string): string {
  return (JSON.parse(json) as { readonly name: string }).name;
}
