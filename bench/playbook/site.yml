# Runs Debian's RabbitMQ on three servers. It imports one file of definitions, which is Ansible's fastest way.
- name: Set the brokers up
  hosts: brokers
  become: true
  tasks:
    - name: Add the host names
      ansible.builtin.blockinfile:
        path: /etc/hosts
        block: "{{ groups.brokers | map('extract', hostvars, 'ansible_host') | zip(groups.brokers) | map('join', ' ') | join('\n') }}"
    - name: Copy the cookie
      ansible.builtin.copy:
        { src: '{{ folder }}/.erlang.cookie', dest: /var/lib/rabbitmq/, mode: '0400', directory_mode: '0755' }
    - name: Copy the plugins and settings
      ansible.builtin.copy:
        { src: '{{ folder }}/{{ item }}', dest: /etc/rabbitmq/, mode: '0644', directory_mode: '0755' }
      loop: [enabled_plugins, rabbitmq.conf]
      register: files
    - name: Install the package, which starts the broker
      ansible.builtin.shell:
        cmd: apt-get -qq update && DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends rabbitmq-server
        creates: /usr/sbin/rabbitmq-server
      register: package
    - name: Start the broker if it is down
      ansible.builtin.systemd_service: { name: rabbitmq-server, state: started, enabled: true }
    - name: Wait for the cluster
      ansible.builtin.command: rabbitmqctl await_online_nodes 3 --timeout 120
      run_once: true
      when: package is changed
    - name: Select the brokers with old settings
      ansible.builtin.group_by: { key: outdated }
      when: files is changed and package is not changed

- name: Restart one broker at a time
  hosts: outdated
  become: true
  serial: 1
  tasks:
    - name: Wait for a spare replica of each queue
      ansible.builtin.command: rabbitmq-upgrade await_online_quorum_plus_one
    - name: Drain
      ansible.builtin.command: rabbitmq-upgrade drain
    - name: Restart
      ansible.builtin.systemd_service: { name: rabbitmq-server, state: restarted }
    - name: Rebalance
      ansible.builtin.command: rabbitmq-queues rebalance quorum
      when: inventory_hostname == ansible_play_hosts_all[-1]

- name: Declare
  hosts: brokers[0]
  become: true
  tasks:
    - name: Copy the definitions
      ansible.builtin.copy: { src: '{{ folder }}/definitions.json', dest: /etc/rabbitmq/, mode: '0600' }
      register: definitions
    - name: Import them
      ansible.builtin.uri:
        url: http://localhost:15672/api/definitions
        method: POST
        src: /etc/rabbitmq/definitions.json
        remote_src: true
        headers: { Content-Type: application/json }
        user: guest
        password: guest
        force_basic_auth: true
        status_code: [200, 201, 204]
        timeout: 120
      when: definitions is changed
