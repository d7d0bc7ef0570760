#!/bin/sh
# Gives a simulated Debian server the habits of Ubuntu and of its administrators, all at once.
# $1: the login shell of the user ops, fish or tcsh
# $2: the address of a second interface. Its peer is in the network namespace "outside".
# $3: the address of that peer
set -eu
export DEBIAN_FRONTEND=noninteractive

apt-get --quiet update
apt-get --quiet --assume-yes --no-install-recommends install "$1" needrestart

# Ubuntu restarts the services that use an updated library without asking.
cat >/etc/needrestart/conf.d/automatic.conf <<'END'
$nrconf{restart} = 'a';
END

# Start files that write to both streams, without a last newline.
usermod --shell "/usr/bin/$1" ops
mkdir -p ~ops/.config/fish
noise="sh -c 'echo 欢迎; printf start-up-output; printf start-up-error >&2'"
echo "$noise" | tee ~ops/.config/fish/config.fish >~ops/.tcshrc
chown -R ops: ~ops
echo 'start-up-banner' >/etc/ssh/banner
printf '%s\n' 'Banner /etc/ssh/banner' 'MaxSessions 2' >/etc/ssh/sshd_config.d/untidy.conf
systemctl reload ssh.service

# The engine has settings of its own, and no limit for logs.
mkdir -p /etc/docker ~root/.docker
echo '{ "log-driver": "json-file" }' >/etc/docker/daemon.json
systemctl restart docker.service

# Root's client names a proxy that does not listen, and a platform that no image has.
cat >~root/.docker/config.json <<'END'
{ "proxies": { "default": { "httpProxy": "http://127.0.0.1:3128", "noProxy": "localhost,127.0.0.1" } } }
END
platform=DOCKER_DEFAULT_PLATFORM=linux/s390x
echo "$platform" >>/etc/environment
echo 'Defaults env_keep += DOCKER_DEFAULT_PLATFORM' >/etc/sudoers.d/platform
systemctl set-environment "$platform"

ip netns add outside
ip link add public type veth peer name peer netns outside
ip address add "$2/24" dev public
ip link set public up
ip -netns outside address add "$3/24" dev peer
ip -netns outside link set peer up
