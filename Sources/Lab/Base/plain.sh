set -eu
export DEBIAN_FRONTEND=noninteractive
rm -f /etc/apt/apt.conf.d/99mmdebstrap
apt-get install -y -q --no-install-recommends --download-only "$@"

# The login of Debian's cloud image, and a locale that translates messages and writes a comma in numbers.
useradd --create-home --shell /bin/bash admin
install -d -m 700 -o admin -g admin /home/admin/.ssh
install -m 600 -o admin -g admin /dev/null /home/admin/.ssh/authorized_keys
echo 'de_DE.UTF-8 UTF-8' > /etc/locale.gen
locale-gen
echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin
chmod 440 /etc/sudoers.d/admin
install -d -m 700 /root/.ssh
rm -f /etc/ssh/ssh_host_*
: > /etc/machine-id

# Nothing may hold apt's lock at a time of its own choosing.
systemctl disable apt-daily.timer apt-daily-upgrade.timer

# The container manager leaves the controllers read-only; Docker needs them from its first start on.
cat > /etc/systemd/system/trivet-lab.service <<'UNIT'
[Unit]
Description=Writable cgroup controllers
DefaultDependencies=no
Before=sysinit.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=-/bin/sh -c 'for c in memory cpuset pids cpuacct freezer cpu devices blkio; do [ -d /sys/fs/cgroup/$$c ] && mount -o remount,bind,rw /sys/fs/cgroup/$$c; done'

[Install]
WantedBy=sysinit.target
UNIT
systemctl enable trivet-lab.service

# All hosts share the machine's clock: chrony may look at it, not set it.
install -d /etc/systemd/system/chrony.service.d
printf '[Service]\nEnvironmentFile=/etc/systemd/system/chrony.service.d/options\n' \
    > /etc/systemd/system/chrony.service.d/lab.conf
echo 'DAEMON_OPTS=-x' > /etc/systemd/system/chrony.service.d/options
# It fails where there is no NVMe.
systemctl mask nvmf-autoconnect.service

