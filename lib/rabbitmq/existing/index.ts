export type { ExistingNode, ExistingTls, RabbitMqClusterAttributes } from './cluster-attributes';
export type { ExistingRabbitMqCluster } from './existing-cluster';
export type { ManagementAccess } from './management-access';
export type { DeclaringConstruct } from './declaring-construct';
export type { RabbitMqDeclarations, SharedCluster } from './stack-declarations';
