#!/bin/sh
# Runs a command with the Node.js, the Terraform and the images of this folder.
set -eu
# The command `bundle` fills in its list of files, the architecture of its Node.js, and the folder of the stacks.
id='' architecture='' stacks=''
CDPATH='' cd -- "$(dirname -- "$0")"
own=$PWD/.offline

# Every program would prefer the packed libraries to the machine's own, so they are used only where one is missing.
"$own/bin/node" --version >/dev/null 2>&1 || export LD_LIBRARY_PATH="$own/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
if ! "$own/bin/node" --version >/dev/null; then
  echo "The bundle's Node.js for $architecture does not run here: write the bundle on a system like this one." >&2
  exit 1
fi
"$own/bin/node" "$own/update.cjs" "$id" "$stacks" "$@"
if [ $# = 0 ]; then
  echo "Usage: $0 cdktf deploy, or $0 cdktf-brokers COMMAND" >&2
  exit 2
fi

export PATH="$own/bin:$PWD/node_modules/.bin:$PATH" BROKERS_BUNDLE="$own/images"
export TERRAFORM_BINARY_NAME=terraform CHECKPOINT_DISABLE=1 DISABLE_VERSION_CHECK=1
export NODE_OPTIONS="--max-old-space-size=4096 --no-experimental-webstorage ${NODE_OPTIONS:-}"
if [ -d "$own/providers" ]; then
  # Terraform splits this variable as a shell does. A plugin cache would keep links into this folder.
  providers=$(printf %s "$own/providers" | sed 's/["\\]/\\&/g')
  export TF_CLI_ARGS_init="-plugin-dir=\"$providers\" ${TF_CLI_ARGS_init:-}" CDKTF_DISABLE_PLUGIN_CACHE_ENV=1
fi
exec "$@"
