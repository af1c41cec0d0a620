#!/bin/sh
# The starting state of runbooks/certificates-expired.md. The API server's etcd certificate has expired on the node of member c.
. runbooks/commands.sh && . tests/rehearsal/incidents/.incident
reissue_client_certificate "$(holder c)" -1
