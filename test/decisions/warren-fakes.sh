#!/bin/bash
# Fakes the brokers of a warren for the scripts of its standby.

chown() { :; }
rabbitmq-entrypoint() { record start; }
rabbitmq-eval() { record "active: $1"; }

# `down` names a broker that does not answer, and `dies` one that stops answering once the move has started.
rabbitmq-health() {
  [[ $1 != "${down:-}" ]] && ! { [[ $1 == "${dies:-}" ]] && was_called start; }
}

# Prints the calls for the active broker. All messages have moved at the first count.
rabbitmq-node() {
  case $2 in
    user) echo 'add user' ;;
    start) record 'start shovels' ;;
    count) echo 0 ;;
    stop) record 'stop shovels' && echo 'delete user' ;;
  esac
}

# `locked` matches the locks that another process holds. A wait for one of them ends the script.
flock() {
  [[ $1 == --nonblock ]] || exit 99
  [[ -z ${locked:-} || ! $2 =~ $locked ]] && "${@:3}"
}
