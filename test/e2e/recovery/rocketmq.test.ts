import { testRecovery } from './scenario';

const SUBNET = '172.31.92.0/24';

testRecovery('rocketmq', SUBNET);
