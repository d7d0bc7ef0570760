import { Volume } from '@cdktf/provider-docker/lib/volume';
import { App } from 'cdktf';
import { RECOVERY_ROWS } from '../recovery/rows';
import { ContractSettings, declareRow } from './contract';

/** Holds what a test of a power cut varies. */
export interface PowerCutSettings extends ContractSettings {
  /** Block devices with ext4, one for each volume. */
  readonly devices: readonly string[];
  /** Whether the product is told to flush each message before it acknowledges it. */
  readonly flushed: boolean;
}

export async function declare(app: App, settings: PowerCutSettings): Promise<void> {
  const { ROW } = await RECOVERY_ROWS[settings.product]();
  const { flushed } = settings;
  declareRow(app, settings, {
    declare: (stack, wanted) => ROW.declare(stack, { ...wanted, flushed, confirmsAlone: true }),
  });
  const volumes = app.node.findAll().filter((each) => each instanceof Volume);
  for (const [index, volume] of volumes.entries())
    volume.driverOpts = { type: 'ext4', device: settings.devices[index] ?? 'none', o: 'noinit_itable' };
}
