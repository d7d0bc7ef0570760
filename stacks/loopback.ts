import { DockerPlatform, IPublishable } from 'cdktf-brokers';

/**
 * Publishes ports of `group` on 127.0.0.1, which also works with Docker Desktop, Colima and rootless Docker.
 * Returns their endpoints by name.
 */
export function publishOnLoopback(
  platform: DockerPlatform,
  group: IPublishable,
  ports: Readonly<Record<string, number>>,
): Readonly<Record<string, string>> {
  const endpoints = Object.fromEntries(
    Object.entries(ports).map(([name, port]) => [name, `127.0.0.1:${port}`]),
  );
  platform.publish(group, endpoints);
  return endpoints;
}
