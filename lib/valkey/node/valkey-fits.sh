#!/bin/bash
# Defines the action `fits` of valkey-node.

# Prints the INFO of a server that has all data, preferably the primary. Fails if none answers.
measure_data() {
  local address info
  for address in $(elected) 127.0.0.1 $(others); do
    info=$(ask "$address" "$SERVER" info memory keyspace persistence replication) || continue
    [[ $(field loading "$info") == 1 || $(field slave_priority "$info") == 0 ]] || { echo "$info" && return; }
  done
  return 1
}

# Fails if the declared limits would drop keys of the primary or reject all writes, or if $1 renames it.
fits() {
  local info limit databases may_evict deployed used last file=/etc/valkey/limits
  [[ $1 == "$PRIMARY_NAME" ]] ||
    fail "clients and sentinels know the primary as $PRIMARY_NAME, so it cannot become $1: \
set primaryName to '$PRIMARY_NAME'"
  read -r limit databases may_evict <"${STAGED_FILES:-}$file"
  deployed=$(read_deployed maxmemory)
  # A limit that the code has not changed is never lowered, and that of a cache may be.
  [[ $limit != "$deployed" && $may_evict == no ]] || limit=0
  if ! info=$(measure_data); then
    [[ -e $HOME_FOLDER/joined || -s /etc/brokers/no-bootstrap ]] || return 0
    last=$(read_deployed databases)
    ((databases < ${last:-16})) || is_lower_limit "$limit" "$deployed" || return 0
    fail "no server with all data answers, so the data may not fit the lower limits: \
keep memoryMiB, maxmemory and databases as they were until the servers are healthy"
  fi
  last=$(sed -n 's/^db\([0-9]*\):.*/\1/p' <<<"$info" | sort -n | tail -n 1)
  ((${last:--1} < databases)) ||
    fail "database $last has keys, and only $databases databases are declared: \
add databases: $((last + 1)) to settings"
  used=$(data_bytes "$info")
  ((used > limit)) && is_lower_limit "$limit" "$(field maxmemory "$info")" || return 0
  fail "its data takes $((used >> 20)) MiB, and the declared maxmemory is $((limit >> 20)) MiB: \
raise maxmemory, which is half of memoryMiB, or delete keys. \
A cache may evict them if settings have both maxmemory and maxmemory-policy"
}
