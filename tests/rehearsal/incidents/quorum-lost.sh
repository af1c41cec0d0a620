#!/bin/sh
# The starting state of runbooks/quorum-lost.md. A snapshot set is taken, then an hour of writes follows.
# Then the main volumes of members b and c are lost. The node of member a keeps running without a quorum.
set -eu
. tests/rehearsal/incidents/.incident
write_around_a_set
renew_lease
lose b c
