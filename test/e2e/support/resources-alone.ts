import { TerraformStack, Testing } from 'cdktf';

interface Configuration {
  readonly resource?: Readonly<Record<string, Readonly<Record<string, object>>>>;
}

/** Synthesises a stack without provisioners, for tests of its resources in a cloud that boots no machines. */
export function resourcesAlone(stack: TerraformStack): object {
  return withoutCommands(JSON.parse(Testing.synth(stack, true)) as Configuration);
}

/** Returns `configuration` without its provisioners, which would connect to machines. */
export function withoutCommands<Type extends Configuration>(configuration: Type): Type {
  if (configuration.resource === undefined) return configuration;
  const resource = Object.entries(configuration.resource).map(([type, byName]) => [
    type,
    Object.fromEntries(
      Object.entries(byName).map(([name, content]) => [name, { ...content, provisioner: undefined }]),
    ),
  ]);
  return { ...configuration, resource: Object.fromEntries(resource) as Configuration['resource'] };
}
