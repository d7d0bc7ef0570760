import { App } from 'cdktf';
import { RECOVERY_ROWS } from '../recovery/rows';
import { ContractSettings, declareRow } from './contract';

export async function declare(app: App, settings: ContractSettings): Promise<void> {
  declareRow(app, settings, (await RECOVERY_ROWS[settings.product]()).ROW);
}
