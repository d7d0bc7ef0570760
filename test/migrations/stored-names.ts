/** The parts of a synthesised stack that a deployment cannot change without a loss. */

interface Stack {
  readonly resource: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
  readonly output: Readonly<Record<string, { readonly value: unknown }>>;
}

const KEPT_TYPES =
  /^alicloud_(instance|ecs_disk|[sn]lb_load_balancer|[sn]lb_listener|vpc_ha_vip|pvtz_zone_record|vpc_peer_connection)$/;
const ADDRESS_ARGUMENTS = ['instance_name', 'private_ip', 'address', 'ip_address', 'zone_mappings', 'rr'];

/**
 * Lists the machines, disks, front ends, addresses, groups, generated secrets, names in KMS and outputs.
 * @param json the text of `cdk.tf.json`
 */
export function listStoredNames(json: string): readonly string[] {
  const { resource, output } = JSON.parse(json) as Stack;
  const resources = Object.entries(resource).flatMap(([type, blocks]) =>
    Object.entries(blocks).flatMap(([name, block]) => {
      const isSecret = block['triggers_replace'] === '${sensitive(sha256(uuid()))}';
      if (!KEPT_TYPES.test(type) && !isSecret && !name.includes('_hosts-serve_')) return [];
      const values = JSON.stringify(ADDRESS_ARGUMENTS.map((key) => block[key]));
      return [`${type}.${name}`, ...(values.match(/(?<=")[\w.-]+(?="[,}\]])/g) ?? [])].join(' ');
    }),
  );
  const fetched = json.match(/(?<=KMS secret \\+")[\w-]+/g) ?? [];
  return [
    ...resources,
    ...new Set(fetched.map((name) => `KMS ${name}`)),
    // Terraform stores no output that is null.
    ...Object.entries(output).flatMap(([name, { value }]) => (value === '${null}' ? [] : `output ${name}`)),
  ].sort();
}
