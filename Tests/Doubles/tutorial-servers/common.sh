# Shared functions of the scripts that set up old servers. Run those scripts only on lab hosts.
# All their passwords are made up.
# shellcheck shell=bash
set -euo pipefail
export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8

packages() { apt-get install -qy --no-install-recommends "$@"; }

prepare_system() {
  printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/doc/*' 'path-exclude=/usr/share/man/*' \
    > /etc/dpkg/dpkg.cfg.d/quick
  apt-get update -q
  packages cron rsync curl openssl tzdata
  ln -sf /usr/share/zoneinfo/Europe/Berlin /etc/localtime
  echo "127.0.0.1 $(printf '%s.example ' blog www.blog club news station guest gallery wiki)" >> /etc/hosts
  echo Europe/Berlin > /etc/timezone
  mkdir -p /etc/letsencrypt
}

# certificate NAME: writes a self-signed certificate where certbot would put a real one.
certificate() {
  local place=/etc/letsencrypt/live/$1
  mkdir -p "$place"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj "/CN=$1" \
    -keyout "$place/privkey.pem" -out "$place/cert.pem" 2> /dev/null
  cp "$place/cert.pem" "$place/fullchain.pem"
}
