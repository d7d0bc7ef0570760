#!/bin/bash
# Read by the other scripts: `store`, `ram_nodes` and `nodes` as declared, and how a script fails.
# shellcheck disable=SC2034 # those who read this file use them

# The metadata store and the RAM nodes, then one Erlang node name a line.
{
  read -r store ram_nodes
  mapfile -t nodes
} </etc/brokers/cluster

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}
