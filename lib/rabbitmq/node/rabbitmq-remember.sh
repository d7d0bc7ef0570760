#!/bin/bash
# Records what the installed files declare, before a deploy replaces them.
# Never fails: the deploy may be meant to fix a broker or a full disk.
set -uo pipefail

/opt/brokers/bin/rabbitmq-migrate
/opt/brokers/bin/rabbitmq-kept-plugins remember
exit 0
