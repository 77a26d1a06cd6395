# shellcheck shell=sh
# Sets up a newly provisioned server. Runs as root.
set -eu

# within SECONDS COMMAND…: retries the command every second until it succeeds or the time is up.
within() {
    left=$1; shift
    until "$@"; do [ $((left -= 1)) -ge 0 ] || return 1; sleep 1; done
}

has_address() { ip -4 -o address | grep -qF " $1/"; }

# enter SECONDS ADDRESS [LINK DEVICE]…: installs the permanent SSH host key from standard input, waits for the private
# address and links the volumes. The initial key is replaced because the cloud's metadata service exposes it.
enter() {
    seconds=$1 address=$2 key=/etc/ssh/ssh_host_ed25519_key; shift 2
    (umask 077; cat > $key.new)
    ! command -v cloud-init > /dev/null || timeout 300 cloud-init status --wait > /dev/null || true
    ssh-keygen -y -f $key.new > $key.pub
    mv $key.new $key
    systemctl restart ssh
    [ -z "$address" ] || within "$seconds" has_address "$address" || exit 81
    links=/etc/tmpfiles.d/trivet-disks.conf
    while [ $# -gt 0 ]; do
        within "$seconds" test -b "$2" || { echo "the volume $2 does not appear" >&2; exit 1; }
        echo "L+ $1 - - - - $2"; shift 2
    done > $links.new
    mv $links.new $links
    systemd-tmpfiles --create $links
    sync $key $links
}

enabled() { systemctl list-unit-files --state=enabled --no-legend | cut -d' ' -f1; }

# prepare_image PACKAGE…: installs packages without starting their services, then removes the machine's identity so that
# the disk can be cloned.
prepare_image() {
    export DEBIAN_FRONTEND=noninteractive
    before=$(enabled)
    printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d
    chmod +x /usr/sbin/policy-rc.d
    apt-get -q -o DPkg::Lock::Timeout=300 update
    apt-get -qy -o DPkg::Lock::Timeout=300 install --no-install-recommends "$@"
    rm /usr/sbin/policy-rc.d
    apt-get clean
    enabled | grep -vxF "$before" | grep -E '^(docker|containerd|caddy|ceph|mariadb|prometheus|nftables|smart)' | xargs -r systemctl disable
    ! command -v cloud-init > /dev/null || cloud-init clean --logs
    rm -rf /etc/ssh/ssh_host_* /root/.ssh/authorized_keys /var/lib/dbus/machine-id /var/lib/systemd/random-seed /var/log/journal/* \
        /var/lib/docker/* /var/lib/trivet /etc/trivet
    : > /etc/machine-id
    sync -f /
}
