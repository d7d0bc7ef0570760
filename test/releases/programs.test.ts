import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { problemsOf } from '../docs/compiler';
import { synthesise } from '../docs/program';
import { ROOT } from '../docs/repository';
import { PROGRAMS } from './programs';

/**
 * The machines, disks, networks, volumes, secrets and proxy rules that each program had at its commit, by
 * address, with the arguments whose change would replace them.
 */
const KEPT = JSON.parse(readFileSync(join(ROOT, 'test/golden/releases.json'), 'utf8')) as Readonly<
  Record<string, Readonly<Record<string, object>>>
>;

describe.each(PROGRAMS)('a program of $commits $about', ({ commits, about, text }) => {
  it('compiles', () => {
    expect(problemsOf(text)).toEqual([]);
  });

  it('keeps what it has deployed', () => {
    const { resource, moved = [] } = synthesise(text);
    const targets = new Map(moved.map(({ from, to }) => [from, to]));
    for (const commit of commits) {
      const kept = Object.entries(KEPT[`${commit} ${about}`] ?? {});
      expect(kept.length).toBeGreaterThan(0);
      const found = kept.map(([address]) => {
        const [type = '', name = ''] = (targets.get(address) ?? address).split('.');
        return [address, resource[type]?.[name]];
      });
      expect(Object.fromEntries(found), commit).toMatchObject(Object.fromEntries(kept));
    }
  });
});

describe('subclasses of earlier releases', () => {
  it('read the version and the size from their props', () => {
    const text = `
      import { Construct } from 'constructs';
      import * as brokers from 'cdktf-brokers';

      export class Sized extends brokers.RabbitMqCluster {
        public readonly label: string;
        public constructor(scope: Construct, id: string, props: brokers.RabbitMqClusterProps) {
          super(scope, id, props);
          this.label = props.version.line + props.nodes.toFixed();
        }
      }
      export const lineOf = (props: brokers.WarrenProps | brokers.RabbitMqBrokersProps | brokers.BrokerGroupProps) =>
        props.version.line;`;
    expect(problemsOf(text)).toEqual([]);
  });

  it("override RocketMQ's add methods as returning nothing, and read the listeners of their props", () => {
    const text = `
      import * as brokers from 'cdktf-brokers';
      import { LoadBalancerProps } from 'cdktf-brokers/alicloud';

      export class Cluster extends brokers.RocketMqCluster {
        public override addTopic(name: string): void { super.addTopic(name); }
        public override addConsumerGroup(name: string): void { super.addConsumerGroup(name); }
        public override addUser(name: string, options: brokers.RocketMqUserOptions): void {
          super.addUser(name, { password: options.password });
        }
        public override addAcl(user: string, options: brokers.RocketMqAclOptions): void { super.addAcl(user, options); }
      }
      export const configs = (props: brokers.HaproxyPairProps) => props.listeners.map((each) => each.config());
      export const checks = (props: LoadBalancerProps) => props.listeners.map((each) => each.healthCheck);`;
    expect(problemsOf(text)).toEqual([]);
  });

  it('override ready and connections as fields of a pair, and as getters of a cluster', () => {
    const text = `
      import { ITerraformDependable } from 'cdktf';
      import { Connections, HaproxyPair, RabbitMqCluster } from 'cdktf-brokers';

      export class Pair extends HaproxyPair {
        public override readonly ready: ITerraformDependable = { fqn: 'own' };
        public override readonly connections = new Connections([]);
      }
      export class Cluster extends RabbitMqCluster {
        public override get ready(): ITerraformDependable { return super.ready; }
        public override get connections(): Connections { return super.connections; }
      }`;
    expect(problemsOf(text)).toEqual([]);
  });
});
