import { RollOutTexts, SynthesisedStack } from './synthesised-stack';

/** The texts in the user data of one machine. */
export interface MachineTexts {
  /** The cloud-init document with `@@packed:<name>@@`, `@@secret:<name>@@` and `@@disk@@` where Terraform puts something in. */
  readonly document: string;
  /** Texts that are packed, by name. */
  readonly packed: Readonly<Record<string, string>>;
}

/** The long texts of the stack. */
export interface LiteralUserData {
  /** By the names of the machines. */
  readonly machines: Readonly<Record<string, MachineTexts>>;
  readonly rollOut: RollOutTexts;
}

/** Takes the long texts out of a stack of one group on Alibaba Cloud. */
export function literalUserData(stack: SynthesisedStack): LiteralUserData {
  const instances = stack.all('alicloud_instance') as { instance_name: string; user_data: string }[];
  const machines = Object.fromEntries(
    instances.map(({ instance_name: name, user_data: expression }) => [
      name,
      machineTexts(stack, expression),
    ]),
  );
  return { machines, rollOut: stack.rollOutTexts('prod-rabbitmq') };
}

function machineTexts(stack: SynthesisedStack, userData: string): MachineTexts {
  const packed: Record<string, string> = {};
  const document = localOf(stack, /^\$\{base64encode\(local\.([\w-]+)\)\}$/.exec(userData)?.[1])
    .replace(/\$\{base64gzip\(local\.([\w-]+)\)\}/g, (_, local: string) => {
      const text = `text-${Object.keys(packed).length + 1}`;
      packed[text] = localOf(stack, local);
      return `@@packed:${text}@@`;
    })
    .replace(
      /\$\{base64encode\(sensitive\(terraform_data\.\w+?_([a-z-]+)_[0-9A-F]{8}\.triggers_replace\)\)\}/g,
      (_, secret: string) => `@@secret:${secret}@@`,
    )
    .replace(/\$\{substr\(alicloud_ecs_disk\.[^}]+\}/, '@@disk@@');
  return { document, packed };
}

function localOf({ locals }: SynthesisedStack, name = ''): string {
  const text = locals[name];
  if (text === undefined) throw new Error(`the stack has no local value ${name}`);
  return text;
}
