import { ITerraformDependable, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { cacheLastResult } from '../../core/model/cache-last-result';
import { ValidationError } from '../../core/model/errors';
import { kindOf, REQUIRED_TEXT } from '../../core/model/options/option-kinds';
import { assertKind } from '../../core/model/options/options';
import { problemsIn } from '../../core/model/options/problems';
import { ServedTls } from '../../core/model/tls/tls';
import { guardStack } from '../../core/terraform/guards/guards';
import { findStack } from '../../core/terraform/names/addresses';
import { GroupAccess } from '../../rollout/delivery/group-access';
import { DefinitionsBuilder } from '../declarations/definitions-builder';
import { DEFAULT_VHOST, VhostOptions } from '../declarations/vhost';
import { Declarer } from '../handles/declarer';
import { IAmqpBrokers } from '../handles/handle';
import { Vhost } from '../handles/vhost';
import { warnOfHiddenPolicies } from '../hidden-policy-warning';
import { withRequired } from '../service/plugins';
import { DeclaringConstruct } from './declaring-construct';
import { assertDeliverable, ManagedDeclarations } from './managed-declarations';
import { PlatformDeploy } from './platform-deploy';
import { StackDefinitions } from './stack-definitions';

/** The cluster that a stack declares on. */
export interface SharedCluster extends Construct, IAmqpBrokers {
  readonly clusterName: string;
  readonly administratorName: string;
  readonly ready: ITerraformDependable;
}

/**
 * The vhosts, users, policies, exchanges, queues and bindings that one stack owns on a shared cluster; see
 * `RabbitMqCluster.declareIn`. The `add…` methods take the same arguments as those of the cluster.
 *
 * The stack inherits the cluster's version, plugins, TLS and default queue type, and can use its vhosts.
 * Adding or removing it restarts nothing. To bind to an exchange of another stack, declare that exchange here
 * too. Plugins, links, a queue's `alarm` and passwords from KMS or OOS stay in the cluster's stack, and
 * `connect` knows only the users of that stack.
 *
 * After each roll-out of the cluster, the stack's next deploy applies its declarations again.
 *
 * **Shared objects.** An object is removed only when neither a deployed stack nor the code of another stack
 * in the app declares it. The `removalPolicy` of the last stack applies. A vhost stays while another stack
 * declares anything in it. The permissions of one user in one vhost are one object, and are not merged. A
 * deploy fails if it begins to declare another stack's object with other values. If it changes a user,
 * permission, policy or parameter that it already shares, it overwrites that and warns. The other stack then
 * reports drift, or a user that is locked out, until it has the same change.
 *
 * **Moving an object.** The old stack keeps each object that another stack declares in the code, so you can
 * deploy the stacks in any order. A generated password belongs to its stack, so a moved user gets a new one.
 * Its open connections stay. If you remove the object from the new stack before you deploy it there, `repair`
 * or the next changed deploy of the old stack removes it. A queue, exchange or vhost then stays, whatever its
 * `removalPolicy` was.
 *
 * In these cases, first deploy the object in both stacks with the same values and password:
 * - The stacks are in different apps, or the object moves to or from a warren's stack.
 * - One uses `fromAttributes`, and synth cannot match it to the cluster; see `ExistingRabbitMqCluster`.
 * - A Terraform expression identifies the object, such as a routing key from a variable.
 * - You destroy the old stack. A destroy keeps only what other stacks have deployed.
 *
 * **Destroy.** The stack's policies stay if a queue would drop messages sooner without them. The destroy
 * fails while the brokers are stopped or unreachable, and succeeds if their hosts are gone. If the stack's
 * state is lost, its objects stay, and so does its record on the brokers. A deploy that the record obstructs
 * prints its name, for `rabbitmqctl clear_global_parameter`.
 *
 * If a destroy keeps a policy that was moved to this stack, `status` of the old stack reports it as not
 * declared until a deploy changes that stack's declarations.
 *
 * **Drift.** `status STACK` compares the declarations with the brokers, passwords included, and `repair
 * STACK` reverts the differences. Both need the stack's state and variables. Each plan also asks a
 * broker, and only warns if none answers. Terraform stores that query in the state, so a plan compares no
 * password and no value with a Terraform expression.
 * While the code has changes that are not deployed, it names only missing objects and kept values. A queue or
 * exchange that was recreated with other settings is reported until you delete it or declare it as it is.
 *
 * A plan does not look for an object that an expression identifies, so use `status` for it. It waits at most
 * a minute for a broker. Until the flag has been deployed, it names no changed values, and `status` and
 * `repair` ask for a deploy. After the stack's first deploy, it also names changes that will fail. If two
 * stacks give one object different values, the stack that deployed first reports it, and its deploy applies
 * its own values again.
 *
 * `repair` applies no code that is not deployed. It and `status` may lock the state for a moment. In a stack
 * that also has hosts, declarations that cannot be compared are reported, and do not change the exit code. A
 * restore recreates this stack's missing objects, and leaves its existing ones as they are.
 */
export class RabbitMqDeclarations extends DeclaringConstruct {
  /** Add this to `dependsOn` to wait for the declarations. */
  public readonly declared: ITerraformDependable;
  protected readonly declarer: Declarer;
  private readonly definitions: StackDefinitions;
  private changes = 0;

  public constructor(
    stack: TerraformStack,
    id: string,
    public readonly cluster: SharedCluster,
    clusterDefinitions: DefinitionsBuilder,
  ) {
    super(stack, id);
    guardStack(this);
    const access = GroupAccess.of(cluster.ready);
    if (access === undefined) {
      throw new ValidationError(
        cluster,
        'declareIn needs a platform that rolls changes out to its hosts, got one that does not: ' +
          'use RabbitMqCluster.fromAttributes with management',
      );
    }
    this.definitions = new StackDefinitions(clusterDefinitions, this);
    this.declarer = new Declarer({
      brokers: this,
      definitions: () => this.definitions,
      declared: () => this.declared,
      declare: (change) => {
        change(this.definitions);
        this.changes += 1;
      },
      addPlugin: (plugin) => {
        if (withRequired(this.definitions.host().plugins).includes(plugin)) return;
        throw new ValidationError(this, `the definitions need ${plugin}: add it to the cluster's plugins`);
      },
    });
    const latest = cacheLastResult((_: number) => this.collect());
    const declarations = (): ManagedDeclarations => latest(this.changes);
    warnOfHiddenPolicies(this, this.definitions, clusterDefinitions);
    this.node.addValidation({ validate: () => problemsIn(declarations) });
    const props = {
      name: cluster.clusterName,
      ready: cluster.ready,
      access,
      declarations,
      target: { cluster },
    };
    this.declared = new PlatformDeploy(this, 'deploy', props).declared;
  }

  /** `address:port` of the first broker. */
  public get endpoint(): string {
    return this.cluster.endpoint;
  }

  /** Describes TLS for clients. Undefined if the cluster has none. */
  public get tls(): ServedTls | undefined {
    return this.cluster.tls;
  }

  /**
   * Declares a vhost. To use one that the cluster declares, call `vhost` instead.
   * @throws ValidationError for a bad name or option, and for `/`
   */
  public addVhost(name: string, options?: VhostOptions): Vhost {
    if (name !== DEFAULT_VHOST) return this.declarer.addVhost(name, options);
    throw new ValidationError(this, 'vhost "/" belongs to the cluster: use vhost("/")');
  }

  /** Leaves out the administrator, but gives it permissions in the vhosts of this stack. */
  private collect(): ManagedDeclarations {
    const { definitions } = this;
    const name = this.cluster.administratorName;
    assertDeliverable(
      definitions,
      "alarm works only in the cluster's stack: leave it out, or declare the queue there too, with the alarm",
    );
    const all = definitions.toDocument({ name, passwordSecretName: 'unused' });
    const document = {
      ...all,
      vhosts: all.vhosts.filter((vhost) => definitions.declaresVhost(vhost.name)),
      users: all.users.filter((user) => user.name !== name),
      permissions: all.permissions.filter(
        ({ user, vhost }) => user !== name || definitions.declaresVhost(vhost),
      ),
    };
    return { document, secrets: definitions.secrets() };
  }
}

/**
 * Finds or creates the declarations of the stack of `scope`. They are a child of the stack, so moving `scope`
 * changes no password.
 * @throws ValidationError for a scope outside a stack, or an id that is taken
 */
export function provideDeclarations(
  scope: Construct,
  id: string,
  cluster: SharedCluster,
  definitions: DefinitionsBuilder,
): RabbitMqDeclarations {
  const isConstruct = Construct.isConstruct(scope);
  const stack = isConstruct ? findStack(scope) : undefined;
  if (stack === undefined) {
    const got = isConstruct ? 'a construct outside any stack' : kindOf(scope);
    throw new ValidationError(cluster, `declareIn needs a stack or a construct in one, got ${got}`);
  }
  assertKind(cluster, 'id', REQUIRED_TEXT, id);
  const found = stack.node.tryFindChild(id);
  if (found === undefined) return new RabbitMqDeclarations(stack, id, cluster, definitions);
  if (found instanceof RabbitMqDeclarations && found.cluster === cluster) return found;
  throw new ValidationError(
    stack,
    `the id "${id}" is taken: pass another one, as in declareIn(scope, 'shared')`,
  );
}
