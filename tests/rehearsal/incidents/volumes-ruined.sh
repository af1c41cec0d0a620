#!/bin/sh
# A starting state of runbooks/volume-failed.md. A snapshot set is taken, then an hour of writes follows.
# Then the file systems of main/b and main/c are ruined. EC2 reports nothing.
set -eu
. tests/rehearsal/incidents/.incident
write_around_a_set
fail_volumes ruined main b c
