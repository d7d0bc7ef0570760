import { describeContract, SECOND_LANE } from './contract/contract';
import { dockerSite } from './contract/docker-site';

for (const product of SECOND_LANE) describeContract(product, () => dockerSite(product, '172.31.112.0/24'));
