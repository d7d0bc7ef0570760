#!/bin/bash
# drill-sender ID COMMAND...
# Sends the messages ID-1, ID-2 and so on through COMMAND, and retries each until it is confirmed.
# Exits when /run/brokers/drill-ID.stop exists. Prints the confirmed count and the longest wait in ms.
set -euo pipefail

id=$1 marks=/run/brokers/drill-$1
readonly MOST_SECONDS=900 TRY_SECONDS=120
trap 'rm -f "$marks".*' EXIT
coproc SENDER { "${@:2}"; }
# Bash forgets these two when the command ends.
exec {to}>&"${SENDER[1]}" {from}<&"${SENDER[0]}"
count=0 longest=0 last=0

note_wait() {
  local now
  now=$(($(date +%s%N) / 1000000))
  ((last == 0 || now - last <= longest)) || longest=$((now - last))
  last=$now
}

until [[ -e $marks.stop ]] || ((SECONDS > MOST_SECONDS)); do
  echo "$id-$((count + 1))" >&"$to"
  read -r -t "$TRY_SECONDS" -u "$from" answer
  if [[ $answer == ok ]]; then
    count=$((count + 1))
    note_wait
    : >"$marks.started"
  fi
  sleep 0.1
done
note_wait
echo "$count $longest"
