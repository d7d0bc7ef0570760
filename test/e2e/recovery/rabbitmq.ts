import { accessOf, ROW as CONTRACT } from '../contract/rabbitmq';
import { rabbitMqClient } from '../traffic/rabbitmq';
import { RecoveryRow } from './row';

export const ROW: RecoveryRow = {
  ...CONTRACT,
  value: CONTRACT.values[0],
  client: (login, consumeAfter) => rabbitMqClient(accessOf(login), 'orders', { consumeAfter }),
};
