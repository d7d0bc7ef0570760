import { testRecovery } from './scenario';

const SUBNET = '172.31.94.0/24';

testRecovery('valkey', SUBNET);
