#!/bin/sh
# A starting state of runbooks/volume-failed.md. A snapshot set is taken, then an hour of writes follows.
# Then ext4 makes the volumes of main/b and main/c read-only.
set -eu
. tests/rehearsal/incidents/.incident
write_around_a_set
fail_volumes read_only main b c
