import { testRecovery } from './scenario';

const SUBNET = '172.31.81.0/24';

testRecovery('rocketmq', SUBNET);
