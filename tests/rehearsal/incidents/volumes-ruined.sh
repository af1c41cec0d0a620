#!/bin/sh
# A starting state of runbooks/volume-failed.md. A snapshot set is taken, then an hour of writes follows.
# Then the file system of main/b is ruined, and the volume of main/c returns I/O errors for good. EC2 reports nothing.
set -eu
. tests/rehearsal/incidents/.incident
write_around_a_set
fail_volumes ruined main b
fail_volumes io_errors,permanent main c
