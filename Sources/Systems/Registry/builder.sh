# shellcheck shell=sh
# Runs a second Docker daemon for one build. The daemon itself fetches what a Dockerfile names with ADD or FROM, so it
# gets a network namespace on a bridge, where the firewall treats it like any container.
builder=trivet-builder
builder_data=/var/lib/docker/$builder builder_run=/run/$builder builder_lock=/run/$builder.lock
daemon='' relay=''

# Creates the namespace, and plugs it into a network of the host's Docker, which provides the NAT.
connect_builder() {
    docker network inspect $builder > /dev/null 2>&1 ||
        docker network create --opt com.docker.network.bridge.name=br-builder $builder > /dev/null || return
    gateway=$(ip -4 -o address show br-builder | awk '{ sub("/.*", "", $4); print $4 }')
    ip netns add $builder &&
        ip link add veth-builder up master br-builder type veth peer name eth0 netns $builder &&
        ip -n $builder -batch - << END
link set lo up
link set eth0 up
address add ${gateway%.*}.2/24 dev eth0
route add default via $gateway
END
}

# relay_registry NAME:PORT: serves the registry on the namespace's loopback address, which RUN commands cannot reach.
relay_registry() {
    { echo "127.0.0.1 localhost ${1%:*}"; grep -vE "^(127\\.|::1)|[[:space:]]${1%:*}([[:space:]]|\$)" /etc/hosts; } > $builder_run/hosts
    setpriv --pdeathsig TERM nsenter --net=/run/netns/$builder \
        systemd-socket-activate --listen "127.0.0.1:${1##*:}" \
        nsenter --net=/proc/1/ns/net /lib/systemd/systemd-socket-proxyd "$1" >> $builder_run/log 2>&1 3<&- &
    relay=$!
}

# Prints the resolver's settings without servers on the host's loopback address. Docker has the same fallback.
builder_resolver() {
    for settings in /etc/resolv.conf /run/systemd/resolve/resolv.conf; do
        grep -sE '^nameserver +[0-9]+\.' $settings | grep -v ' 127\.' || continue
        grep -E '^(search|options) ' $settings
        return
    done
    echo 'nameserver 8.8.8.8'
}

# start_builder REGISTRY: starts the daemon, and points the `docker` command at it. The caller holds the lock.
start_builder() {
    stop_builder
    mkdir -m 700 $builder_run && connect_builder || return
    relay_registry "$1"
    builder_resolver > $builder_run/resolv.conf
    echo '{}' > $builder_run/daemon.json
    # shellcheck disable=SC2016 # for the inner shell
    setpriv --pdeathsig TERM nsenter --net=/run/netns/$builder unshare --mount sh -ec \
        'mount --bind "$0/hosts" /etc/hosts; mount --bind "$0/resolv.conf" /etc/resolv.conf; exec "$@"' $builder_run \
        /usr/sbin/dockerd --config-file $builder_run/daemon.json --data-root $builder_data --exec-root $builder_run/state \
        --pidfile $builder_run/pid --host unix://$builder_run/docker.sock --bip 192.0.2.1/24 \
        --containerd /run/containerd/containerd.sock --containerd-namespace $builder \
        --containerd-plugins-namespace plugins.$builder >> $builder_run/log 2>&1 3<&- &
    daemon=$!
    # Without the second variable, the client would fetch a registry's token from the host's own network.
    export DOCKER_HOST=unix://$builder_run/docker.sock BUILDKIT_NO_CLIENT_TOKEN=true
    until [ -S $builder_run/docker.sock ] && docker version > /dev/null 2>&1; do
        kill -0 $daemon 2> /dev/null || { tail -n 5 $builder_run/log >&2; return 1; }
        sleep 0.05
    done
}

stop_builder() {
    for process in $daemon $relay; do kill "$process" && wait "$process"; done
    daemon='' relay=''
    ip link delete veth-builder
    ip netns delete $builder
    rm -rf --one-file-system $builder_run
} 2> /dev/null

# Deletes the build cache unless a build is running, and prints its size in bytes.
clear_builder() {
    exec 8> $builder_lock
    flock -n 8 && [ -d $builder_data ] || return 0
    du -sxB1 $builder_data | cut -f1
    rm -rf --one-file-system $builder_data
}
