import { RollOutTexts, SynthesisedLocalStack } from './synthesised-stack';

/** The literal texts of the local stack. */
export interface LiteralTexts {
  readonly images: { readonly rabbitmq: string; readonly proxy: string };
  readonly beginning: string;
  readonly preflight: string;
  readonly declaredGroups: string;
  readonly containerRemoval: string;
  readonly groups: Readonly<Record<'rabbitmq' | 'proxy', RollOutTexts>>;
}

/** Takes the texts out of the local stack. */
export function literalTexts(stack: SynthesisedLocalStack): LiteralTexts {
  return {
    images: { rabbitmq: imageOf(stack, 'rabbitmq-1'), proxy: imageOf(stack, 'proxy-1') },
    beginning: stack.agentCommands('begin')[0]?.environment['BROKERS_BEGINNING'] ?? '',
    preflight: stack.agentCommands('preflight')[0]?.environment['BROKERS_PREFLIGHT'] ?? '',
    declaredGroups: stack.agentCommands('remove-others')[0]?.environment['BROKERS_GROUPS'] ?? '',
    containerRemoval: stack.agentCommands('remove-platform')[0]?.environment['BROKERS_PLATFORM'] ?? '',
    groups: { rabbitmq: stack.rollOutTexts('rabbitmq'), proxy: stack.rollOutTexts('proxy') },
  };
}

function imageOf(stack: SynthesisedLocalStack, host: string): string {
  const hosts = stack.agentRequests().flatMap((group) => group.hosts);
  const service = hosts.find(({ name }) => name === host)?.services[0];
  if (service === undefined) throw new Error(`the stack has no host ${host}`);
  return stack.argumentOf(service.settings.image, 'name');
}
