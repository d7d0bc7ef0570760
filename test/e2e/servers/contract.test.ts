import { describeContract } from '../contract/contract';
import { ServersSite } from '../contract/servers-site';

// One proxy without a floating address spares CI three containers. RabbitMQ's contract has the whole pair.
describeContract('valkey', () =>
  ServersSite.start('valkey', '172.25.21.0/24', ['docker', 'current-docker'], { hosts: 1 }),
);
