#!/bin/sh
# Runs Python. Not every system of the RHEL 8 kind has python3 on its path; cloud-init runs with this one there.
exec "$(command -v python3 || echo /usr/libexec/platform-python)" "$@"
