#!/bin/sh
# compare-files DIGEST PATH...
# Prints the digest of these files and of the installed scripts, and exits 0 if it is DIGEST.
# Lists shortened checksums only if it is not, because Cloud Assistant limits the output.
declared=$1
shift
exec 2>/dev/null

sums=$(sha256sum "$@")
[ -n "$sums" ] || exit 2
# The path is not written out, since a copy of the archive has its own folder in that place.
scripts=$(cd /opt/brokers && cd bin && sed 1d contents | xargs cat | sha256sum)
sums="$sums
${scripts%-}scripts"
digest=$(printf %s "$sums" | sha256sum)
echo "${digest%% *}"
[ "${digest%% *}" != "$declared" ] || exit 0
printf '%s\n' "$sums" | sed 's/^\(.\{12\}\)[^ ]* /sum \1/'
exit 1
