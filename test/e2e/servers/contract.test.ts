import { describeContract } from '../contract/contract';
import { ServersSite } from '../contract/servers-site';

describeContract('valkey', () => ServersSite.start('valkey', '172.25.21.0/24', ['docker', 'current-docker']));
