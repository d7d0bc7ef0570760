/** Where servers and sentinels keep their data, each on a volume of its own. */
export const HOME = '/var/lib/valkey';
