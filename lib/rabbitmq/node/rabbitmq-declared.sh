#!/bin/bash
# Gives the scripts that source it the declared `store`, `ram_nodes` and `nodes`, and the function `fail`.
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
