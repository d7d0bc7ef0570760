import * as cdktf from 'cdktf';
import { Construct } from 'constructs';
import { compileFunction } from 'node:vm';
import * as library from '../../../lib';
import { dockerStack, Place } from './stack';

/** Settings of a program of the manual. */
export interface ManualSettings extends Place {
  /** The program as CommonJS. */
  readonly program: string;
}

/**
 * Runs a program of the manual. Only its main stack, its network and the names of its groups are replaced, so
 * that it fits beside other tests.
 */
export function declare(app: cdktf.App, settings: ManualSettings): void {
  const { stack, platform } = dockerStack(app, settings);
  const groups = Object.entries(library)
    .filter(([name]) =>
      /^(?:\w+Cluster|ValkeyReplication|ZooKeeperEnsemble|HaproxyPair|Monitoring)$/.test(name),
    )
    .map(([name, type]) => [name, prefixNames(type as object, settings.prefix)] as const);
  const stacks = new Proxy(cdktf.TerraformStack, {
    construct: (Stack, [, id]: [unknown, string]) => (id === 'messaging' ? stack : new Stack(app, id)),
  });
  const modules: Readonly<Record<string, object>> = {
    constructs: { Construct },
    cdktf: { ...cdktf, App: returning({ synth: () => undefined }), TerraformStack: stacks },
    'cdktf-brokers': { ...library, ...Object.fromEntries(groups), DockerPlatform: returning(platform) },
  };
  compileFunction(settings.program, ['require', 'exports']).call(undefined, (id: string) => modules[id], {});
}

/** Returns a class whose every instance is `instance`. */
function returning(instance: object): object {
  return new Proxy(Object, { construct: () => instance });
}

function prefixNames(type: object, prefix: string): object {
  return new Proxy(type as new (...parameters: unknown[]) => object, {
    construct: (Group, [scope, id, props]: [Construct, string, object]) =>
      new Group(scope, id, { ...props, name: `${prefix}-${id}` }),
  });
}
