#!/bin/sh
# The starting state of runbooks/do-not-restore.md, Database space exceeded. One key is rewritten until its history fills a small quota.
. runbooks/commands.sh && . tests/rehearsal/incidents/.incident
on_any_node etcdctl put /registry/namespaces/shop 'before the alarm' && set_quota 4000000 && write_until_refused a
