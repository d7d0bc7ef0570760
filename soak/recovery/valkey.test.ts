import { testRecovery } from './matrix';

const SUBNET = '172.31.94.0/24';

testRecovery('valkey', SUBNET);
