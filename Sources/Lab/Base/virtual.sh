set -eu
export DEBIAN_FRONTEND=noninteractive
release=$1 kind=$2

# A virtual machine has its own control groups and its own clock.
systemctl disable trivet-lab.service
rm -r /etc/systemd/system/trivet-lab.service /etc/systemd/system/chrony.service.d

printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
install() { apt-get install -y -q --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "$@"; }
install udev ifupdown e2fsprogs zstd initramfs-tools grub-pc-bin
# Only hosts with their own kernel need bpftrace, so the base system does not have it.
if [ "$kind" = plain ]; then
    install systemd-timesyncd
    install --download-only bpftrace
else
    install bpftrace
fi
# A small initramfs is built much sooner under emulation.
printf '%s\n' MODULES=list COMPRESSLEVEL=1 > /etc/initramfs-tools/conf.d/trivet-lab
printf '%s\n' virtio_pci virtio_blk ext4 >> /etc/initramfs-tools/modules
echo 'LABEL=system / ext4 defaults 0 1' > /etc/fstab
# The kernel of the release itself. The security archive usually has a newer one, so an upgrade can be rehearsed.
install "linux-image-cloud-amd64/$release"
rm /usr/sbin/policy-rc.d
# Without this cache, the first call of APT takes minutes under emulation.
apt-cache gencaches

cat > /tmp/grub.cfg << 'END'
linux (hd0)/vmlinuz root=LABEL=system ro console=ttyS0 net.ifnames=0 quiet mitigations=off tsc=reliable
initrd (hd0)/initrd.img
boot
END
grub-mkimage -O i386-pc -p '(hd0)' -c /tmp/grub.cfg -o /boot/lab-grub biosdisk ext2 linux boot
rm /tmp/grub.cfg

# `trivet lab shell` comes in by a third network card, which has a network namespace of its own. The host's firewall, its
# SSH settings and pulled cables do not affect it.
cat > /etc/ssh/trivet-lab-sshd_config << 'END'
HostKey /etc/ssh/trivet-lab-key
AuthorizedKeysFile /etc/ssh/trivet-lab-authorized_keys
PasswordAuthentication no
KexAlgorithms curve25519-sha256
LogLevel ERROR
END
cat > /etc/systemd/system/trivet-lab-card.service << 'END'
[Unit]
Description=Network card for the lab's shell
DefaultDependencies=no
Wants=sys-subsystem-net-devices-eth2.device
After=sys-subsystem-net-devices-eth2.device

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip netns add trivet-lab
ExecStart=ip link set eth2 netns trivet-lab
ExecStart=ip -n trivet-lab address add 10.0.2.15/24 dev eth2
ExecStart=ip -n trivet-lab link set eth2 up
END
cat > /etc/systemd/system/trivet-lab-shell.socket << 'END'
[Unit]
Description=Socket for the lab's shell
DefaultDependencies=no
Requires=trivet-lab-card.service
After=trivet-lab-card.service

[Socket]
NetworkNamespacePath=/run/netns/trivet-lab
ListenStream=0.0.0.0:22
Accept=yes

[Install]
WantedBy=multi-user.target
END
cat > /etc/systemd/system/trivet-lab-shell@.service << 'END'
[Unit]
Description=The lab's shell
CollectMode=inactive-or-failed

[Service]
ExecStartPre=mkdir -p /run/sshd
ExecStart=-/usr/sbin/sshd -i -f /etc/ssh/trivet-lab-sshd_config
StandardInput=socket
KillMode=process
END
systemctl enable trivet-lab-shell.socket
: > /etc/machine-id
