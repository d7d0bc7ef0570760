import { ROW as CONTRACT } from '../contract/zookeeper';
import { RecoveryRow } from './row';

export const ROW: RecoveryRow = { ...CONTRACT, value: CONTRACT.values[0] };
