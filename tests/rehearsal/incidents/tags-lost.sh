#!/bin/sh
# Somebody deletes a tag of the main volumes of members b and c. Etcd goes on. Then node b is replaced, and the new node waits
# for its volume.
set -eu
. tests/rehearsal/incidents/.incident
untag b k8s.io/role/control-plane
untag c KubernetesCluster
terminate_node "${AWS_REGION}b"
launch_node "${AWS_REGION}b"
write_for_an_hour
