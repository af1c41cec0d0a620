#!/bin/sh
# Replaces etcd-manager on a simulated node where the real one is not installed. Like v3.0.20260707, it finds its volume by tags,
# attaches and mounts it, maps the names of its peers, and keeps etcd running from the volume's state file. The first member takes
# one backup. It does not form a cluster, add or remove a member, or carry out commands.
set -eu
echo etcd-manager

filters='' filter_count=0
add_filter() { # name, value
    filter_count=$((filter_count + 1))
    filters="$filters&Filter.$filter_count.Name=$1&Filter.$filter_count.Value.1=$2"
}

for flag; do
    value=${flag#*=}
    case $flag in
        --backup-store=*) store=$S3_ENDPOINT/${value#s3://} ;;
        --client-urls=*) client_port=${flag##*:} ;;
        --cluster-name=*) cluster=$value ;;
        --dns-suffix=*) suffix=$value ;;
        --peer-urls=*) peer_port=${flag##*:} ;;
        --volume-name-tag=*) name_tag=$value ;;
        --volume-tag=*=*) add_filter "tag:${value%%=*}" "${value#*=}" ;;
        --volume-tag=*) add_filter tag-key "$value" ;;
    esac
done
instance=$(cat /var/lib/cloud/data/instance-id)
authorities=/etc/kubernetes/pki/etcd-manager

call() { # service, option...
    scope=$instance/20260101/$AWS_REGION/$1/aws4_request && shift
    curl --silent --show-error --fail --header "Authorization: AWS4-HMAC-SHA256 Credential=$scope" "$@"
}
ec2() { call ec2 --data "Version=2016-11-15&Action=$1" "$AWS_ENDPOINT_URL_EC2"; }
element() { sed -n "s|.*<$1>\([^<]*\)<.*|\1|p"; }
describe_instance() { ec2 "DescribeInstances&InstanceId.1=$1"; }

# Prints the id, zone, instance (or -), member and member list of each matching volume.
volumes() {
    ec2 "DescribeVolumes$filters" | sed 's/<attachmentSet/\n&/g' | awk -v tag="$name_tag" '
        function after(mark,    at) { at = index($0, mark); return at ? first_text(substr($0, at + length(mark))) : "-" }
        function first_text(xml) { sub(/<.*/, "", xml); return xml }
        /^<attachmentSet/ {
            split(after("<key>" tag "</key><value>"), names, "/")
            print after("<volumeId>"), after("<availabilityZone>"), after("<instanceId>"), names[1], names[2]
        }'
}

# Sets volume, member and members if one is attached to this instance. Otherwise it asks for the first free one in its zone.
find_volume() {
    all=$(volumes)
    read -r volume _ _ member members <<END
$(echo "$all" | grep -F " $instance ")
END
    [ -z "$volume" ] || return 0
    free=$(echo "$all" | grep -m 1 -F " $zone - ") || return 1
    ec2 "AttachVolume&InstanceId=$instance&VolumeId=${free%% *}&Device=$device_name" >/dev/null
    return 1
}

prepare_device() {
    blkid -p "$device" >/dev/null || { mkfs.ext4 -q -F -m0 "$device"; return; }
    fsck -a "$device" >/dev/null 2>&1 || [ $? != 4 ] ||
        { echo "W0101 ] unable to mount master volume: on $folder: 'fsck' found errors on device $device" && return 1; }
}

mount_volume() {
    device=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol${volume#vol-} folder=/mnt/master-$volume
    [ -e "$device" ] && mkdir -p "$folder" || return
    grep -q " $folder " /proc/1/mounts || { prepare_device && nsenter -t 1 -m mount "$device" "$folder"; } || return
    mountpoint -q "/rootfs$folder" || mount "$device" "/rootfs$folder"
}

map_peers() {
    hosts=$(volumes | while read -r _ _ holder peer _; do
        [ "$holder" = - ] || echo "$(describe_instance "$holder" | element privateIpAddress) $cluster-$peer$suffix"
    done)
    printf '127.0.0.1 localhost\n%s\n' "$hosts" >/etc/hosts
}

# Prints new or existing, the token and the etcd version, from the protobuf message EtcdState.
read_state() {
    od -An -v -tu1 state | xargs | awk '
        function varint(    value, factor) {
            for (factor = 1; $at > 127; factor *= 128) value += ($(at++) - 128) * factor
            return value + $(at++) * factor
        }
        function text(size,    result) { while (size-- > 0) result = result sprintf("%c", $(at++)); return result }
        {
            for (at = 1; at <= NF;) {
                key = varint(); number = varint()
                if (key == 8) is_new = number
                else if (key == 42) token = text(number)
                else if (key == 26) version = text(number)
                else if (key % 8 == 2 && key != 18) at += number  # field 2 is the cluster, whose fields are read in turn
            }
            print is_new ? "new" : "existing", token, version
        }'
}

issue() { # authority, path without extension
    mkdir -p "${2%/*}" && cp "$authorities/$1.crt" "${2%/*}/ca.crt"
    [ -e "$2.key" ] || openssl genrsa -out "$2.key" 2048
    printf 'subjectAltName=DNS:%s,IP:%s,IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n' "$host" "$address" >"/run/$cluster.ext"
    openssl req -config /dev/null -new -key "$2.key" -subj "/CN=$cluster-$member" | openssl x509 -req -days 730 \
        -CA "$authorities/$1.crt" -CAkey "$authorities/$1.key" -set_serial "$(date +%s)" -extfile "/run/$cluster.ext" -out "$2.crt"
} 2>/dev/null

start_etcd() {
    read -r cluster_state token version <<END
$(read_state)
END
    host=$cluster-$member$suffix pki=$PWD/pki/$token programs=/opt/etcd-v$version/usr/local/bin
    issue etcd-peers-ca "$pki/peers/me"
    issue etcd-clients-ca "$pki/clients/server"
    peers=$(echo "$members" | sed "s|[^,][^,]*|$cluster-&=https://$cluster-&$suffix:$peer_port|g")
    echo "I0101] starting etcd with state $token"
    env ETCD_NAME="$cluster-$member" ETCD_DATA_DIR="$PWD/data/$token" ETCD_LOGGER=zap ETCD_LOG_OUTPUTS=stdout \
        ETCD_INITIAL_CLUSTER="$peers" ETCD_INITIAL_CLUSTER_STATE="$cluster_state" ETCD_INITIAL_CLUSTER_TOKEN="$token" \
        ETCD_LISTEN_PEER_URLS="https://0.0.0.0:$peer_port" ETCD_INITIAL_ADVERTISE_PEER_URLS="https://$host:$peer_port" \
        ETCD_LISTEN_CLIENT_URLS="https://0.0.0.0:$client_port" ETCD_ADVERTISE_CLIENT_URLS="https://$host:$client_port" \
        ETCD_PEER_CLIENT_CERT_AUTH=true ETCD_PEER_TRUSTED_CA_FILE="$pki/peers/ca.crt" \
        ETCD_PEER_CERT_FILE="$pki/peers/me.crt" ETCD_PEER_KEY_FILE="$pki/peers/me.key" \
        ETCD_CLIENT_CERT_AUTH=true ETCD_TRUSTED_CA_FILE="$pki/clients/ca.crt" \
        ETCD_CERT_FILE="$pki/clients/server.crt" ETCD_KEY_FILE="$pki/clients/server.key" "$programs/etcd" &
    etcd=$!
}

etcdctl() {
    "$programs/etcdctl" --endpoints "https://127.0.0.1:$client_port" --cacert "$pki/clients/ca.crt" \
        --cert "$pki/clients/server.crt" --key "$pki/clients/server.key" "$@" >/dev/null 2>&1
}

back_up_once() {
    [ "$member" = "${members%%,*}" ] && [ ! -e "/run/$cluster.db" ] || return 0
    etcdctl get / && etcdctl snapshot save "/run/$cluster.db" || return 0
    backup=$store/$(date -u +%Y-%m-%dT%H:%M:%SZ)-000001
    gzip <"/run/$cluster.db" | put "$backup/etcd.backup.gz"
    echo "{\"etcdVersion\": \"$version\"}" | put "$backup/_etcd_backup.meta"
}

put() { call s3 --request PUT --header 'Content-Type: application/octet-stream' --data-binary @- "$1"; }

own=$(describe_instance "$instance")
zone=$(echo "$own" | element availabilityZone) address=$(echo "$own" | element privateIpAddress)
case $cluster in etcd) device_name=/dev/xvdu ;; *) device_name=/dev/xvdv ;; esac
: >"/run/$cluster.hosts" && mount --bind "/run/$cluster.hosts" /etc/hosts
until find_volume; do sleep 1; done
until mount_volume; do sleep 1; done
cd "/rootfs$folder"

etcd=
while :; do
    map_peers
    if [ -n "$etcd" ] && [ -e "/proc/$etcd" ]; then back_up_once; elif [ -s state ]; then start_etcd; fi
    sleep 3
done
