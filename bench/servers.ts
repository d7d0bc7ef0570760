/**
 * Measures `cdktf deploy` on three bare servers, and compares it with a script that uses `ssh`, `docker load`
 * and `docker run`.
 */
import { join } from 'node:path';
import { Servers } from '../simulator/lib';
import { must } from './command';
import { measurements, Stages, stagesOf, total } from './deploy';
import { Deployment } from './deployment';
import { deployPrograms, imageOf } from './machine';
import { PREFIX, ROOT, SERVERS_SUBNET } from './names';
import { Part, ratio } from './report';

const ROUNDS = 3;
const STAGES = [
  ['compiled and synthesised', /Initializing the backend/],
  ['planned', /Plan: \d+ to add/],
  ['machines checked, image exported', /: receiving \S+ \(\d+ MB\)/],
  ['image loaded, tried and saved', /terraform_data\.\S*prepar\S+: Creation complete/],
  ['brokers ready and joined', /terraform_data\.\S*roll-out\S+: Creation complete/],
  ['all', /^done$/],
] as const;

/** Measures the first deploy on servers. @throws BenchError when either cluster does not become healthy */
export async function measureServers(say: (line: string) => void): Promise<Part> {
  const ours: Stages[] = [];
  const byHand: number[] = [];
  const image = imageOf('rabbitmq');
  for (let round = 1; round <= ROUNDS; round++) {
    const stages = await onBareServers(deploy);
    say(`  round ${round}: cdktf deploy ${total(stages).toFixed(1)} s`);
    const seconds = await onBareServers((servers) => runScript(servers, image));
    say(`  round ${round}: script ${seconds.toFixed(1)} s`);
    ours.push(stages);
    byHand.push(seconds);
  }
  return {
    title: 'Servers',
    method: [
      'Measures the time to a healthy RabbitMQ cluster on three simulated machines that have Docker but no image. `cdktf deploy` on `SshPlatform` alternates with `bench/ssh-run.sh`, each time on new machines.',
      'The script saves the same image once, loads and runs it on all machines in parallel with the same plugins, and waits until each node listens and sees the others.',
      'It checks no machine, saves no archive from which a pruned image can be loaded again, and installs no unit.',
      'Stages are counted from the start of the command.',
    ],
    programs: (await deployPrograms()).filter((program) => !program.startsWith('HAProxy')),
    measurements: [...measurements('cdktf deploy', ours), { what: 'script', unit: 's', values: byHand }],
    figures: [ratio('servers: cdktf deploy / script', ours.map(total), byHand, { atMost: 1.3 })],
    remarks: ['The machines share the CPUs of the computer that deploys, and keep their images in memory.'],
  };
}

async function onBareServers<Result>(work: (servers: Servers) => Promise<Result>): Promise<Result> {
  const servers = await Servers.start(`${PREFIX}servers`, SERVERS_SUBNET);
  try {
    return await work(servers);
  } finally {
    await servers.remove();
  }
}

async function deploy({ logins: machines, sshConfig }: Servers): Promise<Stages> {
  const deployment = new Deployment('servers-app', { servers: { machines, sshConfig } });
  try {
    return stagesOf(await deployment.deploy(), STAGES);
  } finally {
    deployment.remove();
  }
}

async function runScript({ logins, sshConfig }: Servers, image: string): Promise<number> {
  const started = performance.now();
  await must(join(ROOT, 'bench/ssh-run.sh'), [sshConfig, image, ...logins], { timeoutSeconds: 300 });
  return (performance.now() - started) / 1000;
}
