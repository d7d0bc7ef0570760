import { describeContract } from './contract/contract';
import { Product, ROWS } from './contract/rows';

// The rows run one after the other, so they share a subnet.
const SUBNET = '172.26.72.0/24';

for (const product of Object.keys(ROWS) as Product[]) describeContract(product, SUBNET);
