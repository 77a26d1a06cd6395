# An Ansible playbook that checks the same things as `trivet plan`. With --check, it reports what it would change.
- name: Three hosts
  hosts: all
  vars_files: [files.yaml]
  tasks:
    - name: Directories
      ansible.builtin.file: { path: "{{ item }}", state: directory }
      loop: [/etc/trivet, /var/lib/trivet, /etc/trivet/tls]

    - name: Files
      ansible.builtin.copy:
        src: "{{ taken }}/{{ inventory_hostname }}{{ item.path }}"
        dest: "{{ item.path }}"
        mode: preserve
      loop: "{{ files }}"
      loop_control: { label: "{{ item.path }}" }

    - name: Packages
      ansible.builtin.apt:
        name: [chrony, unattended-upgrades, procps, kmod, nftables, docker.io, iptables, caddy]
        state: present

    - name: Held packages
      ansible.builtin.dpkg_selections: { name: "{{ item }}", selection: hold }
      loop: [docker.io, caddy]

    - name: Units
      ansible.builtin.systemd_service: { name: "{{ item }}", enabled: true, state: started }
      loop: [chrony, docker, caddy, trivet-agent]

    - name: The journal's unit
      ansible.builtin.systemd_service: { name: systemd-journald, state: started }

    - name: Kernel settings
      ansible.builtin.command: sysctl -n net.ipv4.ip_forward net.core.somaxconn fs.inotify.max_user_instances vm.max_map_count
      check_mode: false
      changed_when: false

    - name: Kernel modules
      ansible.builtin.command: grep -c -e "^overlay " -e "^br_netfilter " /proc/modules
      check_mode: false
      changed_when: false
      failed_when: false

    - name: The service address
      ansible.builtin.command: ip -j address show dev lo
      check_mode: false
      changed_when: false

    - name: The firewall
      ansible.builtin.command: nft -j list table inet trivet
      check_mode: false
      changed_when: false

    - name: The Swarm
      ansible.builtin.command: docker info --format {% raw %}'{{json .Swarm}}'{% endraw %}
      check_mode: false
      changed_when: false

    - name: The stacks
      ansible.builtin.command: docker service ls --format {% raw %}'{{json .}}'{% endraw %}
      check_mode: false
      changed_when: false
