#!/bin/sh
# A snapshot set is taken. Then the events volumes of members b and c are lost.
set -eu
. tests/rehearsal/incidents/.incident
./jbang snapshot-all --set night-1
write_for_an_hour events
for member in b c; do
    terminate_node "$AWS_REGION$member"
    delete_volume events $member
    launch_node "$AWS_REGION$member"
done
