import { testRecovery } from './matrix';

const SUBNET = '172.31.91.0/24';

testRecovery('kafka', SUBNET);
