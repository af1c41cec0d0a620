#!/bin/sh
# A starting state of runbooks/volume-failed.md. A snapshot set is taken, then an hour of writes follows.
# Then the volumes of main/b and main/c enter the state error, and stay attached.
set -eu
. tests/rehearsal/incidents/.incident
write_around_a_set
fail_volumes io_errors,status=error main b c
