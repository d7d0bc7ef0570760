/** Names the stack that something on an engine belongs to. */
export const STACK_LABEL = 'cdktf-brokers.stack';
/** Names its network, which tells two deployments of a stack apart. */
export const NETWORK_LABEL = 'cdktf-brokers.network';
/** Names the state that owns a network, by an id from Terraform. Networks of earlier releases lack it. */
export const STATE_LABEL = 'cdktf-brokers.state';
/** Names the group that a container belongs to. */
export const GROUP_LABEL = 'cdktf-brokers.group';
/** Names the host, as several containers may make one. */
export const HOST_LABEL = 'cdktf-brokers.host';
/** Marks the container of a published port, with a digest of all that it is made of. */
export const FORWARDER_LABEL = 'cdktf-brokers.forwarder';
/** Names the port of the machine that such a container holds. */
export const PORT_LABEL = 'cdktf-brokers.port';
/** Marks a container that starts others, with a digest of its script. */
export const WATCHER_LABEL = 'cdktf-brokers.watcher';
/** Marks a volume that is an entry of a lock, and has its holder. */
export const LOCK_LABEL = 'cdktf-brokers.lock';
