import { testRecovery } from './matrix';

const SUBNET = '172.31.36.0/24';

testRecovery('zookeeper', SUBNET);
