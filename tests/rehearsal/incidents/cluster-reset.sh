#!/bin/sh
# The starting state of runbooks/cluster-reset.md. The file etcd-cluster-created is deleted, so etcd-manager creates an empty cluster.
. runbooks/commands.sh && . tests/rehearsal/incidents/.incident
on_any_node etcdctl put /registry/namespaces/shop 'before the reset' && write_for_an_hour && reset_main
