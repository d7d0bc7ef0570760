import { Construct } from 'constructs';
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { networkInterfaces } from 'node:os';
import { ValidationError } from '../core/model/errors';
import { TerraformData } from '../core/terraform/terraform-data';
import { EngineName, engineOptions } from '../rollout/agent/docker-command';
import { NetworkDescription, overlaps } from './agent/preflight';

/** This range is outside the pools from which Docker allocates its own networks. */
const RANGE = '10.213';
const SUBNETS = 256;
const ANSWER_MILLISECONDS = 20_000;

/** A network whose addresses are in use. */
export interface UsedNetwork {
  /** Set only for a Docker network. */
  readonly name?: string;
  readonly subnet: string;
}

/**
 * Returns the current subnet of the network `name`, or else the first free one. The search starts at a
 * position derived from `name`.
 * @throws ValidationError if none is free
 */
export function chooseSubnet(subject: Construct, name: string, used: readonly UsedNetwork[]): string {
  const own = used.find((each) => each.name === name && !each.subnet.includes(':'));
  if (own !== undefined) return own.subnet;
  const first = createHash('sha256').update(name).digest().readUInt8();
  const all = Array.from({ length: SUBNETS }, (_, step) => `${RANGE}.${(first + step) % SUBNETS}.0/24`);
  const free = all.find((subnet) => !used.some((each) => overlaps(subnet, each.subnet)));
  if (free !== undefined) return free;
  throw new ValidationError(subject, `all of ${RANGE}.0.0/16 is in use: set subnet to a free network`);
}

/**
 * Whether `cdktf` or `cdktf-brokers` has started the app. Any other app may be a unit test, which must start
 * no program. Constructs need their addresses before it is known how they will be synthesised.
 */
export function mayAskEngine({ node }: Construct): boolean {
  const isTestApp = node.tryGetContext('cdktfVersion') === 'stubbed';
  return process.env['CDKTF_OUTDIR'] !== undefined && !isTestApp;
}

/** Lists the networks of the engine and of this machine. An engine that does not answer has none. */
export function usedNetworks(engine: EngineName): readonly UsedNetwork[] {
  const ask = (...args: readonly string[]): string => {
    const options = { encoding: 'utf8', timeout: ANSWER_MILLISECONDS } as const;
    const { error, stdout } = spawnSync('docker', [...engineOptions(engine), 'network', ...args], options);
    return error === undefined ? stdout.trim() : '';
  };
  const ids = ask('ls', '--quiet');
  const described = JSON.parse((ids && ask('inspect', ...ids.split('\n'))) || '[]') as NetworkDescription[];
  return [
    ...described.flatMap(({ Name: name, IPAM }) =>
      (IPAM.Config ?? []).flatMap(({ Subnet: subnet }) => (subnet === undefined ? [] : [{ name, subnet }])),
    ),
    ...Object.values(networkInterfaces())
      .flat()
      .flatMap((each) => (each?.cidr ? [{ subnet: each.cidr }] : [])),
  ];
}

/**
 * Stores the chosen subnet in the state and rejects a plan with another, since servers store their addresses.
 */
export function pinSubnet(scope: Construct, subnet: string): TerraformData {
  return new TerraformData(scope, 'chosenSubnet', {
    input: subnet,
    lifecycle: {
      ignoreChanges: ['input'],
      postcondition: [
        {
          condition: `\${self.input == "${subnet}"}`,
          errorMessage:
            'the hosts have their addresses in ${self.input}, and the synth did not find that network on the engine: ' +
            "start the engine and use the cdktf command, or set subnet: '${self.input}'",
        },
      ],
    },
  });
}
