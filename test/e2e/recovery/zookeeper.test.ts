import { testRecovery } from './scenario';

const SUBNET = '172.31.84.0/24';

testRecovery('zookeeper', SUBNET);
