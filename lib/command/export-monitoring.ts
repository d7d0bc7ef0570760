import { Command } from 'commander';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Project } from './project';
import { command, UsageError } from './usage';

const MORE = `Writes these files for the clusters that an ExternalMonitoring watches, or else a Monitoring:

  prometheus/scrape.yaml           for scrape_config_files
  prometheus/rules.yaml            for rule_files
  alertmanager/inhibit-rules.yaml  keeps deploys silent, and makes one alert of one fault
  grafana/CLUSTER.json             a dashboard

They have no secret. The command asks no host, overwrites these files, and deletes none.

Exit code: 0 done, 1 failed, 2 wrong usage.`;

export function exportMonitoringCommand(): Command {
  return command('export-monitoring', 'Write the files for your own Prometheus and Grafana', MORE)
    .argument('[STACK]', 'may be left out where there is one')
    .option('--to <FOLDER>', 'where the files go (default: monitoring/STACK)')
    .action(async (given: string | undefined, { to }: { readonly to?: string }) => {
      if (to === '') throw new UsageError('--to must name a folder, got none');
      const { name, directory } = Project.synthesise().stack(given);
      // No other command pays for loading Grafana's SDK.
      const { exportMonitoring } = await import('../monitoring/export/export-files.js');
      const { files, notes } = exportMonitoring(name, directory);
      for (const [file, text] of Object.entries(files)) {
        const path = join(to ?? join('monitoring', name), file);
        mkdirSync(dirname(path), { recursive: true });
        writeFileSync(path, text);
        console.log(path);
      }
      for (const note of notes) console.error(note);
    });
}
