import { ErrorSubject } from '../../core/model/errors';
import { DeclarationHost } from '../declarations/declarations';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { DEFAULT_VHOST, QueueType } from '../declarations/vhost';

/** Collects the declarations of one stack. They may use the vhosts and plugins of the cluster. */
export class StackDefinitions extends DefinitionsBuilder {
  public constructor(
    private readonly cluster: DefinitionsBuilder,
    subject: ErrorSubject,
  ) {
    super(cluster.host().version, { ...cluster.options, plugins: cluster.host().plugins, subject });
  }

  public override host(): DeclarationHost {
    return this.cluster.host();
  }

  public override hasVhost(vhost: string): boolean {
    return super.hasVhost(vhost) || this.cluster.hasVhost(vhost);
  }

  public override defaultQueueType(vhost: string): QueueType | undefined {
    return this.declaresVhost(vhost) ? super.defaultQueueType(vhost) : this.cluster.defaultQueueType(vhost);
  }

  /** Returns whether this stack declares the vhost, and does not merely use it. */
  public declaresVhost(vhost: string): boolean {
    return vhost !== DEFAULT_VHOST && super.hasVhost(vhost);
  }
}
