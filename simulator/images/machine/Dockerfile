# A machine as a cloud hands it out: Debian or Ubuntu with systemd and cloud-init, no Docker. `init.sh` does before systemd what a
# hypervisor does.
ARG BASE=debian:trixie-slim
FROM ${BASE} AS machine
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates cloud-init curl dbus e2fsprogs iproute2 iptables iputils-ping kmod less openssh-server procps sudo \
        systemd systemd-sysv udev \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/log/apt /var/log/dpkg.log \
        /etc/ssh/ssh_host_* /var/lib/dbus/machine-id
# Units for hardware that a container does not have.
RUN systemctl mask getty.target console-getty.service systemd-logind.service systemd-modules-load.service \
        systemd-networkd.service systemd-networkd.socket systemd-networkd-wait-online.service \
        systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service \
        cloud-init-hotplugd.socket fstrim.timer proc-sys-fs-binfmt_misc.automount \
        sys-kernel-debug.mount sys-kernel-tracing.mount \
    && : > /etc/machine-id \
    && install -d /var/lib/cloud/seed/nocloud /usr/lib/simulator
COPY cloud.cfg /etc/cloud/cloud.cfg.d/99-simulator.cfg
COPY init.sh disks.sh labels.sh /usr/lib/simulator/
COPY simulator-*.path simulator-*.service /etc/systemd/system/
RUN systemctl enable simulator-labels.path simulator-fstab.service
STOPSIGNAL SIGRTMIN+3
ENTRYPOINT ["/bin/sh", "/usr/lib/simulator/init.sh"]

# The same with Docker in it already. Only some systems have its client in a package of its own.
FROM machine AS machine-docker
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends docker.io '?exact-name(docker-cli)?not(?virtual)' \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/*.bin /var/log/apt /var/log/dpkg.log
