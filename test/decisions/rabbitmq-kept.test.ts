import { decideKept } from '../../lib/rabbitmq/agent/kept-values';
import { hasDefinition } from '../../lib/rabbitmq/agent/policy-fields';
import { RabbitMqVersion } from '../../lib/rabbitmq/versions/version';
import { flatten, KEPT_CASES } from './rabbitmq-kept-cases';

it.each(Object.entries(KEPT_CASES))(
  '%s',
  (_, { deployed, byHand, inCode = deployed, expected, queue = {} }) => {
    const type = String(queue['x-queue-type'] ?? 'quorum');
    const facts = {
      deployed: flatten('/', deployed),
      running: flatten('/', byHand),
      inCode: flatten('/', inCode),
      queues: [{ vhost: '/', name: 'jobs', type, arguments: queue, policy: 'a' }],
      version: RabbitMqVersion.V4_3,
    };
    const after = new Map([...facts.running, ...facts.inCode, ...decideKept(facts)]);
    expect(new Map([...after].filter(([, fields]) => hasDefinition(fields)))).toEqual(flatten('/', expected));
  },
);
