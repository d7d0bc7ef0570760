#!/bin/sh
# Stops the listener of the network check, unless its process id now belongs to another program.
# $1: that id
set -eu

! grep -qs 'cdktf-brokers asks' "/proc/$1/cmdline" || kill "$1"
