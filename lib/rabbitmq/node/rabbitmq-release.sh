#!/bin/bash
# Read by the other scripts: `home`, the folder of RabbitMQ in this image, and `release`, what that is, e.g. 4.3.6, by the name of a
# folder. The tool that tells it starts an Erlang, which takes seconds of a processor: it is asked where there is no such folder.
# shellcheck disable=SC2034 # those who read this file use them

home=/usr/lib/rabbitmq/bin/rabbitmq-server
[[ -x $home ]] || home=$(command -v rabbitmq-server)
home=$(readlink -f "$home")
home=${home%/*/*}
release=$(compgen -G "$home/plugins/rabbit-[0-9]*") || release=$(/opt/brokers/bin/rabbitmq-cli rabbitmqctl version) || release=unknown
release=${release##*/rabbit-}
