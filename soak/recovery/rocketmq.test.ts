import { testRecovery } from './matrix';

const SUBNET = '172.31.92.0/24';

testRecovery('rocketmq', SUBNET);
