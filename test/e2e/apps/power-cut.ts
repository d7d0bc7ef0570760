import { Volume } from '@cdktf/provider-docker/lib/volume';
import { App } from 'cdktf';
import { ContractSettings, declare as declareRow } from './contract';

/** Puts each volume of a contract row on an ext4 block device. The variable `DEVICES` lists the devices. */
export async function declare(app: App, settings: ContractSettings): Promise<void> {
  await declareRow(app, settings);
  const devices = process.env['DEVICES']?.split(' ') ?? [];
  const volumes = app.node.findAll().filter((each) => each instanceof Volume);
  for (const [index, volume] of volumes.entries())
    volume.driverOpts = { type: 'ext4', device: devices[index] ?? 'none', o: 'noinit_itable' };
}
