#!/bin/sh
# Runs a command that would be too long for Cloud Assistant as text.
# $1: the command, compressed and encoded in Base64
command=$(echo "$1" | base64 -d | gzip -d) || exit
shift
eval "$command"
