import { NodePorts } from '../../core/model/ports';

/** Ports that belong to one node of RabbitMQ each; see "Port Access" in its networking guide. */
export const NODE_PORTS: Readonly<Record<'epmd' | 'clustering' | 'tools', NodePorts>> = {
  epmd: { from: 4369, to: 4369, use: 'the Erlang port mapper' },
  clustering: { from: 25_672, to: 25_672, use: 'traffic between RabbitMQ nodes' },
  tools: { from: 35_672, to: 35_682, use: 'command line tools of RabbitMQ' },
};
