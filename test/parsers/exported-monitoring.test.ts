import { App, TerraformStack } from 'cdktf';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  DockerPlatform,
  ExternalMonitoring,
  KafkaCluster,
  Peer,
  RocketMqCluster,
  ValkeyReplication,
  ZooKeeperEnsemble,
} from '../../lib';
import { exportMonitoring } from '../../lib/monitoring/export/export-files';
import { watchedStack } from '../monitoring/export/watched-app';
import { promtool } from './promtool';

const STACKS = ['prod', 'others'];
const folder = mkdtempSync(join(tmpdir(), 'brokers-exported-'));

beforeAll(() => {
  const app = new App({ outdir: join(folder, 'made') });
  watchedStack(app, 'prod', ['external']);
  const stack = new TerraformStack(app, 'others');
  const platform = new DockerPlatform(stack, 'docker', { subnet: '172.30.9.0/24' });
  new ExternalMonitoring(stack, 'prometheus', { scraper: Peer.ipv4('10.0.9.5') }).watch(
    new KafkaCluster(stack, 'kafka', { platform }),
    new RocketMqCluster(stack, 'rocketmq', { platform }),
    new ValkeyReplication(stack, 'valkey', { platform }),
    new ZooKeeperEnsemble(stack, 'zookeeper', { platform }),
  );
  app.synth();
  for (const name of STACKS) {
    for (const [file, text] of Object.entries(
      exportMonitoring(name, join(folder, 'made/stacks', name)).files,
    )) {
      mkdirSync(dirname(join(folder, name, file)), { recursive: true });
      writeFileSync(join(folder, name, file), text);
    }
  }
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe('Prometheus', () => {
  it('takes the exported files of two stacks with all products', async () => {
    const named = (file: string): string[] => STACKS.map((name) => `${name}/prometheus/${file}.yaml`);
    const config = { scrape_config_files: named('scrape'), rule_files: named('rules') };
    writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config));
    for (const words of [
      ['config', '--lint-fatal', 'prometheus.yml'],
      ['rules', '--lint-fatal', ...named('rules')],
    ]) {
      const { code, output } = await promtool(folder, 'check', ...words);
      expect(code, output).toBe(0);
      expect(output.match(/SUCCESS: [1-9]\d+ rules found/g)).toHaveLength(STACKS.length);
    }
  });

  it('reads the scrape configuration in that check', async () => {
    const config = {
      scrape_config_files: ['prod/prometheus/scrape.yaml'],
      scrape_configs: [{ job_name: 'orders/host' }],
    };
    writeFileSync(join(folder, 'twice.yml'), JSON.stringify(config));
    expect((await promtool(folder, 'check', 'config', 'twice.yml')).output).toContain(
      'found multiple scrape configs with job name "orders/host"',
    );
  });
});
