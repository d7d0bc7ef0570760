import { describeContract, SECOND_LANE } from './contract/contract';

for (const product of SECOND_LANE) describeContract(product, '172.31.112.0/24');
