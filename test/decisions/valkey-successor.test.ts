import { spawnSync } from 'node:child_process';
import { nodeScript } from '../../lib/core/node/script';

/** The values that a server has, and what it publishes of its last deploy. */
interface Server {
  readonly limit?: number;
  readonly policy?: string;
  readonly deployed?: string;
}

const DEPLOYED = 'deployed.100.allkeys-lru';
const SCRIPT = `set -euo pipefail
  ${nodeScript('valkey-rules').text}
  ${nodeScript('valkey-kept').text}
  SERVER=6379
  declare -A values=([primary maxmemory]=$1 [primary maxmemory-policy]=$2 ["primary $DEPLOYED_NOTICE"]=$3
    [replica maxmemory]=$4 [replica maxmemory-policy]=$5 ["replica $DEPLOYED_NOTICE"]=$6)
  ask() { printf '%s\\n' "$5" "\${values[$1 $5]}"; }
  read_deployed() { if [[ $1 == maxmemory ]]; then echo 100; else echo allkeys-lru; fi; }
  name_of() { echo "$1"; }
  fail() { echo "$1" && exit "$2"; }
  assert_successor_keeps primary replica 3`;

function check(...servers: readonly Server[]): { status: number | null; output: string } {
  const values = servers.flatMap(({ limit = 100, policy = 'allkeys-lru', deployed = DEPLOYED }) => [
    String(limit),
    policy,
    deployed,
  ]);
  const { status, stdout, stderr } = spawnSync('bash', ['-c', SCRIPT, 'bash', ...values], {
    encoding: 'utf8',
  });
  return { status, output: stdout + stderr };
}

const LOWERED = { limit: 50, deployed: 'deployed.50.allkeys-lru' };
const RANDOM = { policy: 'allkeys-random' };

describe('a Valkey primary', () => {
  it.each<[string, Server, Server]>([
    ['has the same values', {}, {}],
    ['was raised as much by hand', { limit: 200 }, { limit: 200 }],
    ['has a higher limit', {}, { limit: 200 }],
    ['has no limit', { limit: 200 }, { limit: 0 }],
    ['evicts nothing', {}, { policy: 'noeviction' }],
    ['got a lower limit from a deploy', {}, LOWERED],
    ['got it although the primary was raised by hand', { limit: 200 }, LOWERED],
    ['got it while the primary publishes nothing', { deployed: '' }, LOWERED],
    ['got it before the primary', { limit: 150, deployed: 'deployed.150.allkeys-lru' }, {}],
    ['got another policy from a deploy', {}, { ...RANDOM, deployed: 'deployed.100.allkeys-random' }],
  ])('hands over to a replica that %s', (_, primary, replica) => {
    expect(check(primary, replica)).toEqual({ status: 0, output: '' });
  });

  it.each<[string, Server, Server, string]>([
    ['was not raised', { limit: 200 }, {}, "First deploy only this change: 'maxmemory': '200'"],
    ['was raised less', { limit: 200 }, { limit: 150 }, 'by hand on the primary primary, but is 150'],
    ['was lowered by hand', {}, { limit: 50 }, 'First run: valkey-cli -h replica config set maxmemory 100'],
    ['was lowered further than by a deploy', {}, { ...LOWERED, limit: 20 }, 'maxmemory is 20 on replica'],
    ['does not say why its limit is lower', {}, { limit: 50, deployed: '' }, 'maxmemory is 50 on replica'],
    ['got another evicting policy by hand', {}, RANDOM, 'config set maxmemory-policy allkeys-lru'],
    ['evicts what the primary keeps', { policy: 'noeviction' }, RANDOM, "'maxmemory-policy': 'noeviction'"],
  ])('does not hand over to a replica that %s', (_, primary, replica, reason) => {
    const { status, output } = check(primary, replica);
    expect(output).toContain(reason);
    expect(status).toBe(3);
  });
});
