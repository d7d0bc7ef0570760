#!/bin/bash
# Prints how far this server is with checking, loading, receiving or rewriting its data.
set -euo pipefail
# shellcheck source=lib/valkey/node/valkey-common.sh
source /opt/brokers/bin/valkey-common
# shellcheck source=lib/valkey/node/valkey-sync.sh
source /opt/brokers/bin/valkey-sync

# report TASK UNIT INFO DONE TOTAL: the last two name fields of INFO. A total below 1 is unknown.
report() {
  local count total left=-
  count=$(field "$4" "$3") total=$(field "$5" "$3")
  ((${total:-0} < 1)) || left=$((total > count ? total - count : 0))
  echo "progress: ${count:-0} $left $2 $1"
}

# The programs that check the store print nothing meanwhile, so this reads their positions in its files.
report_check() {
  local link position program
  while read -r link; do
    read -r _ position <"${link/\/fd\//\/fdinfo\/}"
    read -r program <"${link%/fd/*}/comm"
    # The check keeps a second descriptor of the base file, which stays at its beginning.
    ((position <= 4096)) || echo "progress: $position $(($(stat -Lc %s "$link") - position)) bytes" \
      "is checking $(basename "$(readlink "$link")") with $program"
  done < <(find /proc/[0-9]*/fd -lname "$HOME_FOLDER/appendonlydir/*" ! -lname '*.manifest' 2>/dev/null)
}

if [[ -e $COPIES/waiting ]]; then
  report_check
  info=$(ask "$COPIES/trial" 0 info persistence) || exit 0
  report 'is repairing its append-only file' bytes "$info" loading_loaded_bytes loading_total_bytes
  exit
fi

info=$(ASK_SECONDS=10 ask 127.0.0.1 "$SERVER" info persistence replication)
primary=$(field master_host "$info")
if [[ $(field master_sync_in_progress "$info") == 1 ]]; then
  # Each round of a loop may get a little further than the last.
  ! find_sync_loop "$primary" >/dev/null || exit 0
  if [[ $(field loading "$info")$(field async_loading "$info") == *1* ]]; then
    report "is loading the primary's data" bytes "$info" loading_loaded_bytes loading_total_bytes
    exit
  fi
  report 'is receiving a full sync' bytes "$info" master_sync_read_bytes master_sync_total_bytes
elif [[ $(field loading "$info") == 1 ]]; then
  report 'is loading its data' bytes "$info" loading_loaded_bytes loading_total_bytes
elif [[ -e $COPIES/copying && $(field aof_rewrite_in_progress "$info") == 1 ]]; then
  report 'is rewriting its append-only file' keys "$info" current_save_keys_processed current_save_keys_total
fi

# Only the primary knows what is left of a diskless sync.
if [[ $(field master_link_status "$info")$(field loading "$info") == down0 ]] && ! find_sync_loop "$primary" >/dev/null; then
  info=$(ask "$primary" "$SERVER" info persistence)
  [[ $(field current_save_keys_total "$info") == 0 ]] ||
    report "waits for the primary's snapshot" keys "$info" current_save_keys_processed current_save_keys_total
fi
