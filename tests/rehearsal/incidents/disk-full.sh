#!/bin/sh
# The starting state of runbooks/do-not-restore.md, A volume is full. Member c exits because its volume is full.
. runbooks/commands.sh && . tests/rehearsal/incidents/.incident
fill_volume c && write_until_refused c && write_for_an_hour
