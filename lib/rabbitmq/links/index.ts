export type { FederationQueueType, UpstreamOptions } from './federation';
export * from './link-endpoint';
export type { LinkedBrokers, LinkGraph, Place, Route, Source } from './link-graph';
export type { ShovelEnd, ShovelExchange, ShovelOptions, ShovelQueue, StaticShovelOptions } from './shovel';
export type { Link } from './links';
