#!/bin/bash
# Moves the messages that clients left on this standby to the same queues of the active broker.
# Deletes each message only after the active broker has confirmed it.
# Does nothing while the active broker is down, or while a client here may still want its messages.
# May be run again at any time. An interrupted move may deliver a message twice.
set -euo pipefail

# How many messages could be moved now, which the broker records every 2 s.
waiting=/run/brokers/hand-back.waiting
# Exists while the broker has no leftovers of a move, e.g. of a move that a stop interrupted.
clean=/run/brokers/hand-back.clean
timeout=60

say() {
  printf 'warren: %s\n' "$*"
}

fail() {
  say "$*" >&2
  exit 1
}

answers() {
  /opt/brokers/bin/rabbitmq-health "$1"
}

# Runs a step in this broker. Avoids the management API: extra lines may change its port, path and
# authentication.
step() {
  LIMIT=$timeout /opt/brokers/bin/rabbitmq-node hand-back "$@"
}

# Has the active broker make the calls that a step has printed.
at_active() {
  LIMIT=$timeout /opt/brokers/bin/rabbitmq-eval "$1" "rabbit@$ACTIVE_HOST" >/dev/null
}

# Has the broker count by itself as long as it runs, which is cheaper than asking it.
watch() {
  : >"$waiting"
  chown rabbitmq: "$waiting"
  step watch "$waiting"
}

make_user() {
  calls=$(step user) && at_active "$calls"
}

stop_moving() {
  calls=$(step stop)
  # A user that stays behind has a password that nobody knows, and gets a new one at the next move.
  ! answers "$ACTIVE_HOST" || at_active "$calls" 2>/dev/null || true
  touch "$clean"
}

# One move at a time, whoever asks for it.
exec 8>/run/brokers/hand-back.lock
flock --nonblock 8 || exit 0
answers 127.0.0.1 || exit 0
[[ -e $clean ]] || stop_moving
[[ -n $(find "$waiting" -newermt '-10 seconds' 2>/dev/null) ]] || watch
read -r left <"$waiting" && ((left > 0)) && answers "$ACTIVE_HOST" || exit 0

trap stop_moving EXIT
rm -f "$clean"
make_user || fail "$ACTIVE_HOST did not create the hand-back user: its log says why"
step start "$ACTIVE_HOST"
say "hands $left messages back to $ACTIVE_HOST"

moved=$SECONDS
while ((left > 0)); do
  answers "$ACTIVE_HOST" || fail "$ACTIVE_HOST went away: $left messages stay here until it is back"
  ((SECONDS - moved < timeout)) ||
    fail "$left messages cannot be moved to $ACTIVE_HOST: its log and the log of this broker say why"
  before=$left
  left=$(step count)
  ((left == before)) || moved=$SECONDS
done
say 'handed back: nothing is left here'
