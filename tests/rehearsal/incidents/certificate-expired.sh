#!/bin/sh
# The starting state of runbooks/do-not-restore.md, Expired certificates. The API server's etcd certificate has expired on the node of member c.
. runbooks/commands.sh && . tests/rehearsal/incidents/.incident
reissue_client_certificate "$(holder c)" -1
