#!/bin/bash
# Exits 0 while the server in this container accepts connections.
exec 3<>"/dev/tcp/127.0.0.1/$PORT"
