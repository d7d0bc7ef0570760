import { App } from 'cdktf';
import { ContractSettings, declare as declareRow } from './contract';
import { createVolumes } from './memory-disks';

/** Puts each volume of a contract row on an ext4 block device. The variable `DEVICES` lists the devices. */
export async function declare(app: App, settings: ContractSettings): Promise<void> {
  await declareRow(app, settings);
  const devices = process.env['DEVICES']?.split(' ') ?? [];
  createVolumes(app, (_, index) => ({ type: 'ext4', device: devices[index] ?? 'none', o: 'noinit_itable' }));
}
