import { loginOf, ROW as CONTRACT } from '../contract/valkey';
import { valkeyClient } from '../traffic/valkey';
import { RecoveryRow } from './row';

export const ROW: RecoveryRow = {
  ...CONTRACT,
  value: CONTRACT.values[0],
  client: (login) => valkeyClient(loginOf(login), 'replica'),
};
