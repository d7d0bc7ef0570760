#!/bin/bash
# kafka-mirror ACTION
#   run GROUP   runs MirrorMaker 2 with its check; see kafka-checked-mirror.java. HEAP_MIB is the size of Java's heap
#   ready       with --explain, first waits for a new result of the check
#   describe | warnings | metrics   print parts of the last result
set -euo pipefail
readonly REQUEST=/run/brokers/mirror-request CHECK_SECONDS=60 OUTDATED_SECONDS=180

fail() {
  echo "$1" >&2
  exit 1
}

cd "$OWN_FOLDER" 2>/dev/null || fail 'MirrorMaker has not started copying yet'

# Saves the root cause in the log line $2 to the file $1. A line of JSON has its whole stack trace.
save_error() {
  local error=${2##*'"exception":"'}
  error=${error##*Caused by: } && error=${error%%\\n*}
  ((${#error} <= 400)) || error="${error:0:400}..."
  echo "$error" >"$1"
}

# Forwards the log. A failed task never recovers, and neither does the herder, so the process has to restart.
follow() {
  local line file=error
  while IFS= read -r line; do
    printf '%s\n' "$line"
    case $line in
      *'Started MirrorSourceConnector'*) touch copying && rm -f failure ;;
      *'Task is being killed and will not recover'* | *'Uncaught exception in herder'*)
        rm -f copying
        file=failure
        save_error $file "$line"
        kill $$
        ;;
      *' ERROR '* | *'"level":"ERROR"'*) file=error && save_error $file "$line" ;;
      'Caused by: '* | org.apache.*Exception:* | java.*Exception:*) save_error $file "$line" ;;
      '['*) file=error ;;
    esac
  done
}

run() {
  local main=/opt/brokers/bin/kafka-checked-mirror.java arguments=(/etc/mirror/mirror.properties "$1")
  # The failure of the previous process explains why this one may not start either.
  find . -type f ! -name failure -delete
  if [[ $(java --list-modules) != *jdk.compiler* ]]; then
    main=org.apache.kafka.connect.mirror.MirrorMaker arguments=("${arguments[0]}")
    echo "the source is not compared with the target, because the image's Java has no module jdk.compiler" >warnings
    touch unchecked
  fi
  exec java -XX:+ExitOnOutOfMemoryError "-Xmx${HEAP_MIB}m" -Dlog4j2.configurationFile=/etc/mirror/log4j2.properties \
    --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow \
    -cp '/opt/kafka/lib/*' "$main" "${arguments[@]}" > >(follow) 2>&1
}

await_check() {
  touch $REQUEST
  until [[ checked -nt $REQUEST ]]; do
    ((SECONDS < CHECK_SECONDS)) || fail "the comparison of the source with the target takes over $CHECK_SECONDS s"
    sleep 0.2
  done
}

ready() {
  [[ ! -e failure ]] || fail $'cause: crashing\n'"MirrorMaker has failed: $(<failure)"
  [[ -e copying ]] || fail "MirrorMaker has not started copying yet$([[ ! -s error ]] || echo ". Its last error: $(<error)")"
  [[ ! -e unchecked ]] || return 0
  [[ " $* " != *' --explain '* ]] || await_check
  [[ $(find checked -newermt "-$OUTDATED_SECONDS seconds" 2>/dev/null) ]] ||
    fail "the source has not been compared with the target in the last $OUTDATED_SECONDS s"
  [[ ! -s problem ]] || fail "$(<problem)"
}

case ${1:-} in
  run) run "$2" ;;
  ready) ready "${@:2}" ;;
  describe) echo "MirrorMaker, $(cat summary 2>/dev/null || echo 'not checked')" ;;
  warnings) [[ ! -e warnings ]] || head -n 20 warnings ;;
  metrics)
    echo "brokers_kafka_mirror_failing $( (ready) 2>/dev/null && echo 0 || echo 1)"
    [[ ! -e metrics ]] || cat metrics
    ;;
  *) fail 'usage: kafka-mirror run|ready|describe|warnings|metrics' ;;
esac
