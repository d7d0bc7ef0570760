import { defined } from '../../core/model/options';
import { Command } from '../../core/model/service';
import { IGroupControl, IHostControl } from '../rules/control';
import { ContainerService } from './container-service';

/** Somewhat more than all limits of `rabbitmq-joined`, and of `rabbitmq-settle`. */
const GROUP_COMMAND_SECONDS = 1200;

/** A group as its platform tells the agent of it. */
export interface DeclaredGroup {
  readonly name: string;
  readonly readyTimeoutSeconds: number;
  readonly joinedCommand?: Command;
  readonly settleCommand?: Command;
  readonly waves?: readonly (readonly string[])[];
}

/** A host and the containers of its services. */
export interface ContainerHost extends IHostControl {
  readonly services: readonly ContainerService[];
}

/** `group` as the rules of the roll-out see it; its first service speaks for it. */
export function groupControlOf(
  group: DeclaredGroup,
  hosts: readonly ContainerHost[],
): IGroupControl & { readonly hosts: readonly ContainerHost[] } {
  const first = hosts[0]?.services[0];
  const ask = (command: Command | undefined): (() => Promise<string>) | undefined =>
    command === undefined || first === undefined
      ? undefined
      : () => first.requireAnswer(command, GROUP_COMMAND_SECONDS);
  return {
    name: group.name,
    hosts,
    readyTimeoutSeconds: group.readyTimeoutSeconds,
    ...defined({ waves: group.waves, joined: ask(group.joinedCommand), settle: ask(group.settleCommand) }),
  };
}
