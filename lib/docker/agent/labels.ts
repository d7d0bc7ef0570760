/** The stack that a Docker object belongs to. */
export const STACK_LABEL = 'cdktf-brokers.stack';
/** Its network, which distinguishes two deployments of one stack. */
export const NETWORK_LABEL = 'cdktf-brokers.network';
/** The id of the Terraform state that owns a network. Networks of earlier releases do not have it. */
export const STATE_LABEL = 'cdktf-brokers.state';
/** Names the group that a container belongs to. */
export const GROUP_LABEL = 'cdktf-brokers.group';
/** The host, which may consist of several containers. */
export const HOST_LABEL = 'cdktf-brokers.host';
/** The kind of software whose data a volume holds. Volumes of format 6 or earlier do not have it. */
export const SOFTWARE_LABEL = 'cdktf-brokers.software';
/** Marks the container of a published port. The value is a digest of its configuration. */
export const FORWARDER_LABEL = 'cdktf-brokers.forwarder';
/** Names the port of the machine that such a container holds. */
export const PORT_LABEL = 'cdktf-brokers.port';
/** Marks a container that starts others, with a digest of its script. */
export const WATCHER_LABEL = 'cdktf-brokers.watcher';
/** Marks a volume that is a lock entry. The value describes the lock's holder. */
export const LOCK_LABEL = 'cdktf-brokers.lock';
