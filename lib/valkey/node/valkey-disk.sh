#!/bin/bash
# Functions with which the entry point examines a server's disk before the server runs.
# shellcheck disable=SC2034,SC2154
readonly STORE=$HOME_FOLDER/appendonlydir
# Marks the files in the store as having held the replication's data. It is valid only together with them.
readonly JOINED=$HOME_FOLDER/joined
# The base file of a store that was created from an imported file.
readonly BROUGHT=$STORE/brought
# Has the modification time of the last part while that is being repaired.
readonly SAVED_TIME=$STORE/temp-time
# The running server keeps these two up to date; see valkey-aof.sh.
readonly AOF_OFF=$STORE/temp-off AOF_COMPLETE=$STORE/temp-complete

# flag COMMAND...: prints 1 if the command succeeds, and otherwise 0.
flag() {
  if "$@"; then echo 1; else echo 0; fi
}

# setting NAME DEFAULT: prints the last value in the server's file, without quotes.
setting() {
  awk -v name="$1" -v value="$2" '$1 == name { value = substr($0, length(name) + 2) }
    END { gsub(/^["\047]|["\047]$/, "", value); print value }' "$COPIES/valkey.conf"
}

manifest() {
  echo "$STORE/$(setting appendfilename appendonly.aof).manifest"
}

# parts EXPRESSION...: gives the files of the store that hold data to `find`.
parts() {
  [[ ! -d $STORE ]] || find "$STORE" -type f ! -name '*.manifest' ! -name 'temp-*' "$@"
}

# modified EXPRESSION...: prints the millisecond of the last change among these parts, or 0.
modified() {
  parts "$@" -printf '%T@\n' | awk '$1 > last { last = $1 } END { printf "%.0f\n", last * 1000 }'
}

# set_aside PATH REASON [PROGRAM...]: moves a file or folder to where no server loads or overwrites it.
set_aside() {
  local target program=("${@:3}")
  printf -v target '%s/%s-%(%Y%m%dT%H%M%S)T' "$ASIDE" "${1##*/}" -1
  install -d -o "$user" "$ASIDE"
  "${program[@]:-mv}" "$1" "$target"
  echo "keeps $1 as $target: $2"
}

# Gives the newest manifest the name that the server looks for. Another name would start it empty.
name_manifest() {
  local file newest=''
  for file in "$STORE"/*.manifest; do [[ ! $file -nt $newest ]] || newest=$file; done
  [[ -z $newest || $newest == "$(manifest)" ]] || mv "$newest" "$(manifest)"
}

# Prints the part that the server appends to.
last_part() {
  parts -name '*.incr.aof' | sort -V | tail -n 1
}

# Saves the time of the part $1 before a repair, so that a crash does not lose it. The file needs no disk block.
save_time() {
  touch -r "$1" "$SAVED_TIME.new" && mv "$SAVED_TIME.new" "$SAVED_TIME" && sync "$SAVED_TIME" "$STORE"
}

# Resets the time after a repair. With a later one, a primary would yield to a replica without its last writes.
restore_time() {
  local file
  [[ -e $SAVED_TIME ]] || return 0
  file=$(last_part)
  [[ -z $file ]] || { touch -r "$SAVED_TIME" "$file" && sync "$file"; }
  rm "$SAVED_TIME"
  sync "$STORE"
}

# Truncates the zeros that a power cut leaves in place of an unfinished write.
cut_zeros() {
  local file
  file=$(last_part)
  [[ -s $file && $(tail -c 1 "$file" | tr -cd '\0' | wc -c) == 1 ]] || return 0
  save_time "$file"
  truncate --size="-$(tail -n 1 "$file" | wc -c)" "$file"
  restore_time
  echo "has cut the zeros off the end of $file"
}

# Succeeds if the file $1 was changed after all files of the store.
is_newest() {
  [[ $(find "$1" "$STORE" -type f ! -path "$AOF_COMPLETE" -printf '%C@ %p\n' 2>/dev/null | sort -n | tail -n 1) == *" $1" ]]
}

take_brought_files() {
  local name file
  for name in "$(setting appendfilename appendonly.aof)" dump.rdb "$(setting dbfilename dump.rdb)"; do
    file=$HOME_FOLDER/$name
    [[ -s $file ]] || continue
    case $(use_of_file has_store="$(flag test -d "$STORE")" is_newest="$(flag is_newest "$file")" \
      is_servers="$(flag test "$(stat -c %U "$file")" = "$user")" saves="$(flag test -n "$(setting save '')")") in
      load)
        mkdir "$STORE"
        ln "$file" "$BROUGHT"
        touch "$BROUGHT"
        echo "file ${BROUGHT##*/} seq 1 type b" >"$(manifest)"
        sync "$BROUGHT" "$(manifest)" "$STORE"
        set_aside "$file" 'the server loads it, but a primary has priority'
        ;;
      set-aside) set_aside "$file" "it is not loaded, since $STORE has data" ;;
    esac
  done
}

# Brings the store in line with what is on the disk.
tidy_disk() {
  local part
  part=$(parts -size +0 -print -quit) || fail "cannot list the files in $STORE"
  if [[ -z $part ]]; then
    rm -rf "$JOINED" "$STORE"
    sync "$HOME_FOLDER"
  fi
  restore_time
  name_manifest
  take_brought_files
  cut_zeros
}

last_write() {
  local stamp=''
  [[ $(setting aof-timestamp-enabled no) != [Yy]* ]] ||
    stamp=$(LC_ALL=C parts -name '*.incr.aof' -exec grep -ahoE '^#TS:[0-9]{10}' {} + |
      sort | tail -n 1) || true
  time_of_last_write joined="$(flag test -e "$JOINED")" modified="$(modified -size +0)" timestamp="${stamp#*:}"
}

# Prints the last millisecond at which the store is known to have had all writes. $1 is that of its last one.
complete_until() {
  local seen
  seen=$(stat -c %Y "$AOF_COMPLETE" 2>/dev/null) || seen=0
  echo $((seen * 1000 > $1 ? seen * 1000 : $1))
}

# Prints 1 if the append-only file was changed after its last write, at the millisecond $1.
was_changed() {
  is_changed written="$1" modified="$(modified -name '*.incr.aof')" brought="$(flag test -e "$BROUGHT")" \
    has_writes="$(flag test -n "$(parts -name '*.incr.aof' -size +0)")"
}

# Prints why the server cannot load the store, or would load only a part. Prints nothing for a sound one.
damage() {
  local log=$COPIES/trial.log code=0 file sizes
  [[ -d $STORE ]] || return 0
  [[ -e $(manifest) ]] || { echo 'its manifest is missing' && return; }
  [[ -z $(parts -name '*.base.rdb' -empty) ]] || { echo 'its base is empty' && return; }
  ! "$brand-check-aof" "$(manifest)" &>/dev/null || return 0
  file=$(last_part) sizes=$(parts -printf '%s ')
  [[ -z $file ]] || save_time "$file" || return
  # That program also fails for a torn end, which the server repairs. A replica expires no key, so this writes
  # nothing else.
  timeout -s KILL 86400 "${as_user[@]}" "$brand-server" "$COPIES/valkey.conf" --port 0 --tls-port 0 \
    --unixsocket "$COPIES/trial" --replicaof 127.0.0.1 "$SERVER" --pidfile '' --save '' \
    --loglevel notice &>"$log" &
  while kill -0 $! 2>/dev/null; do
    ! grep -qi 'ready to accept' "$log" || kill $!
    sleep 0.1
  done
  wait $! || code=$?
  restore_time
  ((code != 137)) || fail 'the check of the append-only file was killed: raise memoryMiB if this repeats'
  ((code != 1)) || tail -n 1 "$log" | sed 's/^[^#]*# //; s/: make a backup.*//'
  rm -f "$log"
  # One load removes an incomplete write, and only the next one the transaction around it.
  ((code == 1)) || [[ $(parts -printf '%s ') == "$sizes" ]] || damage
}

# Keeps a copy of a damaged store, and truncates the store at the damage. Empties it if that does not help.
cut_at_damage() {
  local remaining
  set_aside "$STORE" 'it is damaged' cp -a
  "$brand-check-aof" --fix "$(manifest)" <<<y &>/dev/null || true
  remaining=$(damage)
  [[ -z $remaining ]] || rm -rf "$JOINED" "$STORE"
}
