export type { ExistingNode, ExistingTls, RabbitMqClusterAttributes } from './cluster-attributes';
export type { ExistingRabbitMqCluster } from './existing-cluster';
export type { ManagementAccess } from './management-access';
export type { RabbitMqDeclarations } from './stack-declarations';
