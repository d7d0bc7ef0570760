#!/bin/bash
# Gives the scripts that source it `home`, the folder of RabbitMQ, and `release`, e.g. 4.3.6.
# Reads the release from the name of a folder. Without that folder it asks rabbitmqctl, which takes seconds.
# shellcheck disable=SC2034 # those who read this file use them

home=/usr/lib/rabbitmq/bin/rabbitmq-server
[[ -x $home ]] || home=$(command -v rabbitmq-server)
home=$(readlink -f "$home")
home=${home%/*/*}
release=$(compgen -G "$home/plugins/rabbit-[0-9]*") ||
  release=$(/opt/brokers/bin/rabbitmq-cli rabbitmqctl version) || release=unknown
release=${release##*/rabbit-}
