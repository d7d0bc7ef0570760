import { testRecovery } from './matrix';

const SUBNET = '172.31.93.0/24';

testRecovery('rabbitmq', SUBNET);
