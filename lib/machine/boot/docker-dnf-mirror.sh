#!/bin/sh
# Part of `install-docker`. Needs docker-key.sh.

# Installs Docker CE for CentOS 8 from the repository $1. Alibaba Cloud Linux 3 is compatible, and has none of
# its own.
# The fingerprint is that of "Install Docker Engine on CentOS".
from_mirror() {
  key=/etc/pki/rpm-gpg/RPM-GPG-KEY-docker
  fetch_key "$1/gpg" "$key" 060A61C51B558A7F742B77AAC52FEB6B621E9F35
  cat >/etc/yum.repos.d/docker-ce.repo <<END
[docker-ce-stable]
name=Docker CE
baseurl=$1/8/\$basearch/stable
enabled=1
gpgcheck=1
gpgkey=file://$key
END
  dnf --quiet --assumeyes --setopt=retries=5 install docker-ce docker-ce-cli containerd.io
}
