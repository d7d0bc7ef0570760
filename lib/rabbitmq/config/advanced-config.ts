import { renderStaticShovels, StaticShovelConfig } from './static-shovels';

/** All nodes: the largest cluster has seven, and the broker makes no more copies than there are nodes. */
const QUORUM_GROUP_SIZE = 7;

/** Renders `advanced.config`, with the settings that only the Erlang format can express. */
export function renderAdvancedConfig(shovels: readonly StaticShovelConfig[]): string {
  const applications = [
    `  {rabbit, [\n    {quorum_cluster_size, ${QUORUM_GROUP_SIZE}}\n  ]}`,
    ...(shovels.length === 0
      ? []
      : [`  {rabbitmq_shovel, [\n    {shovels, ${renderStaticShovels(shovels, 4)}}\n  ]}`]),
  ];
  return `[\n${applications.join(',\n')}\n].\n`;
}
