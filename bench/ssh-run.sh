#!/bin/bash
# Starts a RabbitMQ cluster as one would by hand, on all machines in parallel, and waits until it is healthy.
# Usage: ssh-run.sh SSH_CONFIG IMAGE USER@ADDRESS...
set -euo pipefail
config=$1 image=$2
shift 2
logins=("$@")
archive=$(mktemp)
trap 'rm -f "$archive"' EXIT
cookie=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
password=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')

peers='' aliases=''
for n in "${!logins[@]}"; do
  peers+="cluster_formation.classic_config.nodes.$n = rabbit@mq-$n"$'\n'
  aliases+=" --add-host mq-$n:${logins[n]#*@}"
done

start() {
  ssh -F "$config" "${logins[$1]}" sudo docker load --quiet <"$archive"
  # shellcheck disable=SC2087 # The values are those of this side.
  ssh -F "$config" "${logins[$1]}" sudo bash -e <<SCRIPT
mkdir -p /srv/mq/etc /srv/mq/data
echo '[rabbitmq_management,rabbitmq_prometheus].' >/srv/mq/etc/enabled_plugins
echo 'cluster_formation.peer_discovery_backend = classic_config
$peers
default_user = administrator
default_pass = $password' >/srv/mq/etc/rabbitmq.conf
(umask 077 && echo $cookie >/srv/mq/data/.erlang.cookie)
docker run --detach --name mq --hostname mq-$1 --network host --restart unless-stopped $aliases \
  --volume /srv/mq/etc:/etc/rabbitmq --volume /srv/mq/data:/var/lib/rabbitmq --env HOME=/var/lib/rabbitmq \
  --entrypoint sh $image -c 'chown -R rabbitmq: /var/lib/rabbitmq &&
    exec setpriv --reuid rabbitmq --regid rabbitmq --init-groups rabbitmq-server'
until (: </dev/tcp/127.0.0.1/5672) 2>/dev/null; do sleep 0.2; done
docker exec --user rabbitmq mq rabbitmqctl await_online_nodes ${#logins[@]}
SCRIPT
}

docker save --output "$archive" "$image"
jobs=()
for n in "${!logins[@]}"; do
  start "$n" &
  jobs+=($!)
done
for job in "${jobs[@]}"; do wait "$job"; done
