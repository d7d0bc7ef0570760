#!/bin/bash
# Fakes the brokers for the scripts of host a. The variable named after another host is `empty`, `data`
# (healthy), `booting` (with data), or unset for a host that does not answer.

erl() { :; }
rabbitmq-admission() { return "${admission:-0}"; }
rabbitmq-forgotten() { [[ $1 == check ]]; }
rabbitmq-minority() { :; }
rabbitmq-share() { :; }
rabbitmq-expired() { [[ ${has_expired:-} ]]; }
setpriv() { record start; }

# Answers the query of `survey` to a port mapper.
timeout() {
  case ${!5:-} in
    empty) echo 'name empty at port 1' ;;
    data | booting) echo 'name rabbit at port 25672' ;;
    *) return 124 ;;
  esac
}

rabbitmq-health() {
  local host=${1:-a}
  [[ ${2:-} != 4369 || $host == 127.0.0.1 ]] || { [[ ${!host:-} ]] && return; } || return "${port_status:-124}"
  [[ $host == 127.0.0.1 || ${!host:-} == data ]]
}

rabbitmq-cli() {
  [[ $1 != rabbitmqctl ]] || record "${@: -2}"
}

# Prints the variable named $1, or else $2. Fails for an answer that begins with "Error".
reply() {
  local text=${!1:-${2:-}}
  [[ $text != Error* ]] || { echo "$text" >&2 && return 69; }
  echo "$text"
}

rabbitmq-eval() {
  local request
  case $1 in
    file:read_file*) reply "generation_${2#*@}" '{error,enoent}' ;;
    *HasSay*) reply "verdict_${2#*@}" member ;;
    *init:stop*) record stop ;;
    *os:cmd*) record "restart ${2#*@}" && reply restarts true ;;
    element*init:get_status*) reply boot started ;;
    *is_booting*) reply own_state true ;;
    *rabbit_nodes:all*) reply members '[rabbit@a,rabbit@b,rabbit@c]' ;;
    rabbit:is_running*) reply "running_${2#*@}" true ;;
    lists:sum*)
      [[ ${copied:-} ]] || return 0
      if was_called count; then echo "${copied#* }"; else record count && echo "${copied% *}"; fi
      ;;
    dismiss*) record "dismiss at ${2#*@}" && reply dismissal member ;;
    load*)
      mapfile -t request < <(base64 -d <<<"${1:6:-3}")
      if [[ ${advances_once:-} ]] && ! was_called leave; then record 'leave later' && echo $'copying\n76' && return; fi
      [[ ${request[5]}:${request[6]:-} != ready: || -z ${sees:-} ]] || { record ready && echo "$sees"$'\n75' && return; }
      record "${request[@]:5}" && reply "${request[5]}" 0
      ;;
  esac
}

rabbitmq-node() {
  case ${2:-} in
    company) reply "company_${RABBITMQ_NODENAME#*@}" 3 ;;
    has-majority) reply has_majority false ;;
    list-losses) reply losses ;;
    4.*) echo "${finding:-}" && return "${upgrade_status:-0}" ;;
    *) record "${RABBITMQ_NODENAME#*@}:" "${@//rabbit@/}" ;;
  esac
}

# Lets the operator run `begin --without-their-data` when the node reports that it waits.
tee() {
  [[ -z ${operator_begins:-} ]] || : >/run/brokers/begin
  command tee "$@"
}
