/** Kernel settings of a node; the rest of the kernel's defaults suit brokers. */
export const SYSCTL = [
  // Longer accept queues, because all clients reconnect at once after a failover.
  'net.core.somaxconn = 4096',
  'net.ipv4.tcp_max_syn_backlog = 4096',
  // A broker that is swapped out is a broker that does not answer.
  'vm.swappiness = 1',
  // RocketMQ maps each queue's files into memory, and exits at the limit. Systems before 2024 allow 65,530.
  'vm.max_map_count = 1048576',
  // Valkey forks to save and to feed a replica. Without this, the fork of a large server may fail.
  'vm.overcommit_memory = 1',
  '',
].join('\n');
