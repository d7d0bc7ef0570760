#!/bin/bash
# Decides the role of a server and what happens to its disk and settings. No function asks a server or reads a file.
# Each takes its facts as NAME=VALUE, with 1 and 0 for yes and no, and prints its decision.
#   written   the millisecond of a disk's last write
#   joined    the store has held the replication's data
#   brought   the store was made from a file that somebody put on the disk
#   accepted  somebody has run accept-loss
# shellcheck disable=SC2034

# A sentinel has this quorum, which no vote reaches, while it only guesses the primary.
readonly GUESSING=99
# How long a restarted primary waits for a failover that should come.
readonly FAILOVER_SECONDS=20
# How long restarted replicas wait for their primary, whose disk is the newest.
readonly PRIMARY_SECONDS=60
# The longest delay between a write's timestamp and its arrival in the file.
readonly WRITE_MILLISECONDS=2000
# A replica's disk is clearly newer than the primary's beyond this, which allows for the hosts' clocks.
readonly CLOCK_MILLISECONDS=5000

# Prints the primary of the newest epoch, or `none` unless all sentinels answer, or a majority that is not
# guessing. One that has lost its disk may have been the only other one to know of a failover.
# `opinions` has a line with epoch, primary and quorum for each sentinel that answers, the newest first.
primary_by_sentinels() {
  local sentinels=0 opinions='' "$@"
  local address quorum primary='' answers=0 sure=0
  while read -r _ address quorum; do
    if [[ -z $address ]]; then continue; fi
    if [[ $quorum != "$GUESSING" ]]; then
      sure=$((sure + 1))
      if ((sure == 1)); then primary=$address; fi
    fi
    primary=${primary:-$address} answers=$((answers + 1))
  done <<<"$opinions"
  if ((answers < sentinels)) && ((2 * sure <= sentinels)); then echo none; else echo "$primary"; fi
}

# Prints what a starting server at `address` does, given the primary that the sentinels name.
role_at_start() {
  local address='' primary='' damaged=0 "$@"
  if [[ -z $primary ]]; then
    echo await-sentinels
  elif ((damaged)); then
    echo heal
  elif [[ $primary != "$address" ]]; then
    echo replica
  else
    echo primary
  fi
}

# Prints why one other server keeps this one from starting as the primary, or `none`.
# The sentinels have named this one for `seconds`. `changed` says that its file was changed after `written`.
# `role` is empty if the other server does not answer, and `theirs` if it does not report its last write.
# `stale` says that it ran without its append-only file, and `complete` until when that file had all writes.
# It is `alone` while no other server answers, and could then take no write anyway.
objection_to_primary() {
  local joined=0 brought=0 changed=0 written=0 seconds=0 role='' priority='' theirs='' has_data=0 \
    stale=0 complete=0 alone=0 accepted=0 "$@"
  if [[ -z $role ]]; then
    if ((!joined)); then
      echo may-have-data
    elif ((stale)) && ((!accepted)); then
      if ((seconds < PRIMARY_SECONDS)); then echo may-have-more; else echo offer-loss; fi
    elif ((changed || alone)) && ((seconds < FAILOVER_SECONDS)); then
      echo may-have-more
    else
      echo none
    fi
  elif [[ $role == master ]]; then
    echo is-primary
  elif [[ $priority != 0 ]] && ((seconds < FAILOVER_SECONDS)); then
    echo may-be-promoted
  elif ((joined)); then
    if ((!changed && !stale)); then
      if ((${theirs:-0} > complete + CLOCK_MILLISECONDS)); then echo has-more; else echo none; fi
    elif ((stale)) && [[ $priority != 0 ]]; then
      echo has-more
    elif [[ -z $theirs ]] && ((seconds < FAILOVER_SECONDS)); then
      echo may-have-more
    elif ((${theirs:-0} > written)); then
      echo has-more
    else
      echo none
    fi
  elif ((!has_data)); then
    echo none
  elif ((brought)) && [[ $priority == 0 ]] && [[ $theirs == 0 ]]; then
    # Among dumps, that of the primary counts.
    echo none
  else
    echo has-data
  fi
}

# Prints whether a server that starts as the primary would bootstrap an empty replication.
start_of_primary() {
  local joined=0 brought=0 gave_up=0 "$@"
  if ((joined)) || ((brought)) || ((gave_up)); then echo resume; else echo bootstrap; fi
}

# Prints what happens to a store that cannot be loaded. `role` and `loading` are those of the named primary.
repair_of_store() {
  local role='' loading='' accepted=0 others_have_data=0 "$@"
  if [[ $role == master ]] && [[ $loading == 0 ]]; then
    echo set-aside
  elif ((accepted)); then
    echo cut
  elif ((others_have_data)); then
    echo wait
  else
    echo offer-loss
  fi
}

# Prints the next step of a replica that started `seconds` ago, and does not count as in sync yet.
step_of_replica() {
  local role='' link='' priority='' loading='' rewrites=0 joined=0 has_keys=0 seconds=0 "$@"
  if [[ $role == master ]] || [[ $link == up ]]; then
    if ((!rewrites)); then
      echo join
    elif [[ $role == master ]] && ((joined)); then
      # The disk still has the data from before the copy, with which it must not start as the primary.
      echo mark-stale
    else
      echo await-rewrite
    fi
  elif ((seconds < PRIMARY_SECONDS)) || [[ $priority != 0 ]] || [[ $loading != 0 ]]; then
    echo wait
  elif ((joined)) || ((has_keys)); then
    echo offer-disk
  else
    echo wait
  fi
}

# Prints whether the sentinels may promote a replica whose primary is gone.
# `theirs` lists the last writes of the other replicas, with `silent` for one that does not answer.
promotion_of_replica() {
  local written=0 theirs='' accepted=0 "$@"
  local each decision=promote
  for each in $theirs; do
    if [[ $each == silent ]]; then
      if ((!accepted)); then decision=offer-loss; fi
    elif ((each > written)); then
      decision=yield
      break
    fi
  done
  echo "$decision"
}

# Prints the millisecond of a store's last write, or 0 if it never had the replication's data.
# A copy or a repair changes when a file was `modified`, but not the last `timestamp` in it, which is a second.
time_of_last_write() {
  local joined=0 modified=0 timestamp='' "$@"
  if ((!joined)); then
    echo 0
  elif [[ -z $timestamp ]] || ((modified < timestamp * 1000 + WRITE_MILLISECONDS)); then
    echo "$modified"
  else
    echo $((timestamp * 1000 + WRITE_MILLISECONDS))
  fi
}

# Prints 1 if the append-only file was `modified` after its last write, so that later ones may be missing.
is_changed() {
  local written=0 modified=0 brought=0 has_writes=0 "$@"
  if ((brought)) && ((!has_writes)); then
    # The file behind a dump is made once the dump is loaded.
    echo 0
  elif ((modified > written + WRITE_MILLISECONDS)); then
    echo 1
  else
    echo 0
  fi
}

# Prints what happens to a dump or an append-only file beside the store.
# The server loads nothing but its store, and a copy from the primary overwrites dump.rdb.
use_of_file() {
  local has_store=0 is_servers=0 saves=0 is_newest=0 "$@"
  if ((!has_store)); then
    echo load
  elif ((!is_servers)); then
    echo set-aside
  elif ((!saves)) && ((is_newest)); then
    echo set-aside
  else
    echo leave
  fi
}

# Prints whether the `running` value of maxmemory or maxmemory-policy stays, or the `declared` one is applied.
# `deployed` is the value of the last deploy.
decide_setting() {
  local name='' running='' deployed='' declared='' "$@"
  if [[ $running == "$declared" ]] || [[ $declared != "$deployed" ]]; then
    echo apply
  elif [[ $name == maxmemory-policy ]]; then
    if [[ $declared == noeviction ]]; then echo apply; else echo keep; fi
  elif is_lower_limit "$declared" "$running"; then
    echo keep
  else
    echo apply
  fi
}

# Succeeds if the limit $1 is below the limit $2. 0 means no limit.
is_lower_limit() {
  (($1 > 0)) && { (($2 == 0)) || (($1 < $2)); }
}

# Prints a larger output buffer in MiB for a replica that is not in sync, or `none` if the buffer is not why.
# Since the replica was last in sync, its primary has begun `syncs` full syncs, and closed `drops` connections
# for their buffers. `hard` and `soft` are the limits for replicas, which Valkey raises to the `backlog`.
advise_replica_buffer() {
  local syncs=0 drops=0 hard=0 soft=0 backlog=0 "$@"
  local limit=$((hard > soft ? hard : soft))
  local doubled=$((2 * (limit > backlog ? limit : backlog) >> 20))
  if ((syncs < 2)) || ((drops < 1)) || ((limit == 0)); then
    echo none
  else
    echo $((doubled > 256 ? doubled : 256))
  fi
}
