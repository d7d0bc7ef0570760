#!/bin/sh
# Runs a command, and prints each line of its output as a JSON object. Ends with its exit code.
# HAProxy can write only its traffic as JSON, and Keepalived nothing. Lines that are JSON already pass.
# shellcheck disable=SC2016 # the variables are Perl's
exec perl -e '
  my $child = open(my $lines, "-|") // die "cannot fork: $!";
  if (!$child) { open STDERR, ">&", STDOUT; exec @ARGV or die "cannot run $ARGV[0]: $!" }
  $SIG{$_} = sub { kill $_[0], $child } for qw(TERM INT USR1);
  sub finish { waitpid $child, 0; exit($? & 127 ? 128 + ($? & 127) : $? >> 8) }
  # Children of the command may still hold the pipe open.
  $SIG{CHLD} = sub { alarm 1 };
  $SIG{ALRM} = \&finish;
  $| = 1;
  while (<$lines>) {
    chomp;
    if (!/^\{".*[^\\]"\}$/) {
      s/["\\]/\\$&/g;
      s/[^ -~]/sprintf "\\u%04x", ord $&/ge;
      my @now = gmtime;
      $_ = sprintf q({"time":"%d-%02d-%02dT%02d:%02d:%02dZ","message":"%s"}), $now[5] + 1900, $now[4] + 1, @now[3, 2, 1, 0], $_;
    }
    print "$_\n";
  }
  finish' "$@"
