#!/bin/bash
# Functions with which the watchdog records where each replication offset is in a primary's append-only file.
# That file has every acknowledged write, also after a kill, but no offsets. See valkey-discarded.sh.
# The folder OFFSETS holds:
#   replication-id     the history to which the offsets belong
#   SEQUENCE.aof       a hard link to each part that replicas may lack, so that it outlasts a full sync
#   samples[.old]      lines of OFFSET SEQUENCE POSITION ACKNOWLEDGED, the last by the slowest replica
# shellcheck disable=SC2154 # the watchdog's `query` sets the fields of INFO

# At least five minutes.
readonly SAMPLES_PER_FILE=3000
recorded_id='' layout='' sequence='' earlier_bytes=0 samples=0 synced_at=0
# The end of the append-only file at the last sample, and the offset at which it was first seen.
file_end='' file_end_offset=0
# The offset of the first sample in the last part, while the earlier parts are still linked.
part_offset=''
all_acknowledged=0

# A primary that has restarted keeps its previous record until a replica has its data.
begin_history() {
  ((${#acknowledged[@]} > 0 || needed == 0)) || return
  if [[ $(cat "$OFFSETS/replication-id" 2>/dev/null) != "$master_replid" ]]; then
    rm -rf "$OFFSETS"
    mkdir -m 700 "$OFFSETS" && echo "$master_replid" >"$OFFSETS/replication-id"
    sync "$OFFSETS/replication-id" "$OFFSETS" &
  fi
  recorded_id=$master_replid layout='' file_end='' all_acknowledged=0
}

# Links the part that the server appends to, and measures the others, which aof_current_size includes.
# It omits the base that a server creates on an empty disk, and aof_base_size is 0 then.
link_last_part() {
  local line file='' store=$HOME_FOLDER/appendonlydir
  sequence='' earlier_bytes=0
  while read -r line; do
    [[ $line =~ ^file\ \"?([^\"]*)\"?\ seq\ ([0-9]+)\ type\ ([bi]) ]] || continue
    [[ ${BASH_REMATCH[3]}$aof_base_size != b0 ]] || continue
    [[ -z $file ]] || earlier_bytes=$((earlier_bytes + $(stat -c %s "$file" || echo 0)))
    file=$store/${BASH_REMATCH[1]} sequence=${BASH_REMATCH[2]}
  done < <(find "$store" -name '*.manifest' ! -name 'temp-*' -exec cat {} +)
  [[ $file -ef $OFFSETS/$sequence.aof ]] || ln -f "$file" "$OFFSETS/$sequence.aof"
}

unlink_earlier_parts() {
  find "$OFFSETS" -name '*.aof' ! -name "$sequence.aof" -delete
  part_offset=''
}

append_sample() {
  ((++samples % SAMPLES_PER_FILE)) || mv "$OFFSETS/samples" "$OFFSETS/samples.old"
  echo "$master_repl_offset $file_end $all_acknowledged" >>"$OFFSETS/samples"
  ((SECONDS != synced_at)) || return 0
  synced_at=$SECONDS
  sync "$OFFSETS/samples" &
}

# Writes nothing while the primary is idle. A full disk, or a hand-over that removes the folder, is no error.
record_offset() {
  local offset lowest='' end was_complete=$((all_acknowledged >= file_end_offset))
  [[ $master_replid == "$recorded_id" ]] || begin_history || return 0
  [[ -d $OFFSETS && ${aof_current_size:-} ]] || return 0
  # A rewrite may change the parts while they are measured, so only the next answer can confirm the sizes.
  if [[ $layout != "$aof_rewrites $aof_rewrite_in_progress $aof_base_size" ]]; then
    layout="$aof_rewrites $aof_rewrite_in_progress $aof_base_size"
    link_last_part
    return 0
  fi
  for offset in "${acknowledged[@]}"; do ((offset >= ${lowest:-offset + 1})) || lowest=$offset; done
  all_acknowledged=${lowest:-$all_acknowledged}
  end="$sequence $((aof_current_size + aof_buffer_length - earlier_bytes))"
  if [[ $end != "$file_end" ]]; then
    [[ ${file_end% *} == "$sequence" ]] || part_offset=$master_repl_offset
    file_end=$end file_end_offset=$master_repl_offset
    append_sample
  elif ((!was_complete && all_acknowledged >= file_end_offset)); then
    append_sample
  fi
  [[ -z $part_offset ]] || ((all_acknowledged < part_offset)) || unlink_earlier_parts
} 2>/dev/null
