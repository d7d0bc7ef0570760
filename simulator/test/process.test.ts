import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createApp } from '../../stacks/app';
import { Fault, SimulatorStatus } from '../lib';
import { environmentVariables } from '../lib/environment-variables';
import { askSimulator, SimulatorControls, serveControl } from '../lib/process/control';
import { StateFolder } from '../lib/process/state-folder';

const SETTINGS = {
  image: 'debian_13_1_x64_20G_alibase_20260815.vhd',
  os: 'debian-13',
  docker: 'image',
  registry: '172.28.255.254:5000/simulator',
  insecureRegistries: ['172.28.255.254:5000'],
  images: { rabbitmq: 'rabbitmq:4.3.5', proxy: 'proxy:3.2' },
  imageSource: 'debian',
};

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'simulator-test-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

describe('variables of environments', () => {
  it('give each environment and each site a network of its own, and all of them the images that are here', () => {
    const environments = join(folder, 'environments');
    mkdirSync(environments);
    writeFileSync(join(environments, 'prod.yaml'), 'region: cn-hangzhou\n');
    writeFileSync(join(environments, 'two-sites.yaml'), 'sites: { near: {}, far: {} }\n');
    const variables = environmentVariables(environments, SETTINGS, '172.28.0.0/16');
    expect(variables).toMatchObject({
      BROKERS_PROD_CIDR: '172.28.0.0/20',
      BROKERS_PROD_INSECURE_REGISTRIES: '["172.28.255.254:5000"]',
      BROKERS_PROD_IMAGE_SOURCE: '"debian"',
      BROKERS_TWO_SITES_DOCKER: '"image"',
      BROKERS_TWO_SITES_NEAR_CIDR: '172.28.16.0/20',
      BROKERS_TWO_SITES_FAR_CIDR: '172.28.32.0/20',
    });
  });

  it('are settings of the environment that the project has', () => {
    const variables = environmentVariables('environments', SETTINGS, '172.28.0.0/16');
    expect(Object.keys(variables)).toHaveLength(Object.keys(SETTINGS).length + 1);
    expect(createApp(variables).node.tryFindChild('prod')?.node.id).toBe('prod');
  });
});

describe('the state folder', () => {
  it('has the environment of a simulator that runs in a file for shells, which nobody else can read', () => {
    const state = new StateFolder(folder);
    const environment = { TF_REATTACH_PROVIDERS: `{"a": "it's $here"}`, ALICLOUD_SECRET_KEY: 'nothing' };
    state.recordRunningSimulator({ pid: process.pid, socket: 'none', environment, settings: SETTINGS });
    const script = `. "$1"; printf %s "$TF_REATTACH_PROVIDERS"`;
    expect(execFileSync('sh', ['-euc', script, 'sh', state.environmentFile], { encoding: 'utf8' })).toBe(
      environment.TF_REATTACH_PROVIDERS,
    );
    expect(statSync(state.environmentFile).mode & 0o777).toBe(0o600);
    expect(state.runningSimulator?.environment).toEqual(environment);
    state.forget();
    expect(state.runningSimulator).toBe(undefined);
  });

  it('does not take a process that is gone for one that runs', () => {
    const state = new StateFolder(folder);
    const gone = Number(execFileSync('sh', ['-c', 'echo $$'], { encoding: 'utf8' }));
    state.recordRunningSimulator({ pid: gone, socket: 'none', environment: {}, settings: SETTINGS });
    expect(readFileSync(join(folder, 'running.json'), 'utf8')).toContain(String(gone));
    expect(state.runningSimulator).toBe(undefined);
  });
});

describe('a running simulator', () => {
  it('carries out a command, or gives the reason for rejecting it', async () => {
    const faults: Fault[] = [];
    const status = (): SimulatorStatus => ({ resources: 0, machines: [], loadBalancers: [], faults });
    const simulator: SimulatorControls = {
      status,
      addFault: (fault) => faults.push(fault),
      clearFaults: () => faults.splice(0),
      cutPower: () => Promise.resolve(),
      putSecret: () => Promise.reject(new Error('no room')),
    };
    const socket = join(folder, 'control');
    const server = await serveControl(simulator, socket);
    const fault = { kind: 'latency', milliseconds: 100 } as const;
    expect((await askSimulator(socket, { ask: 'fault', fault })).faults).toEqual([fault]);
    expect((await askSimulator(socket, { ask: 'clear-faults' })).faults).toEqual([]);
    const secret = { ask: 'secret', store: 'kms', name: 'cookie', value: 'secret' } as const;
    await expect(askSimulator(socket, secret)).rejects.toThrow('no room');
    server.close();
  });
});
