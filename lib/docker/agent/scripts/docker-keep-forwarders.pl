#!/usr/bin/perl
# Restarts the forwarders that the engine leaves stopped: after `docker kill`, and after a failed start.
# A start fails if the engine comes up before the machine has the published address.
# Exit code 143 without an error means `docker stop`, so that container stays stopped.
while (1) {
  for my $id (watched('exited')) {
    my $state = ask('GET', "$id/json");
    ask('POST', "$id/start") if has_error($state) || $state !~ /"ExitCode":143\b/;
  }
  sleep 1;
}
