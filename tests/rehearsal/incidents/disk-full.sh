#!/bin/sh
# The starting state of runbooks/disk-full.md. Member c exits because its volume is full.
. runbooks/commands.sh && . tests/rehearsal/incidents/.incident
fill_volume c && write_until_refused c && write_for_an_hour
