# Installs or upgrades the package for servers on all hosts of the group "workers", one after the other, and joins them:
#   ansible-playbook -i inventory deploy/ansible/join.yml -e package=stampede-server-0.6.0-linux-amd64.deb -e code_file=cluster.code
- name: Stampede workers
  hosts: workers
  become: true
  serial: 1
  vars:
    # For "stampede cluster join --worker", e.g. --allow-scripts.
    flags: ''
  tasks:
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ (lookup('env', 'PWD'), package) | path_join }}"
        dest: /var/cache/apt/archives/stampede-server.deb
        mode: '0644'
    - name: Install the package
      ansible.builtin.apt:
        deb: /var/cache/apt/archives/stampede-server.deb
        install_recommends: false
    # It returns when the worker is ready, so the next host is only upgraded when this one can take over load.
    - name: Join the cluster
      ansible.builtin.command:
        cmd: stampede cluster join --worker --yes {{ flags }}
        stdin: "{{ lookup('file', (lookup('env', 'PWD'), code_file) | path_join) }}"
      register: joined
      changed_when: "'This writes:' in joined.stderr"
      failed_when: false
      no_log: true
    - name: Stop if that has failed
      ansible.builtin.fail:
        msg: '{{ joined.stderr }}'
      when: joined.rc != 0
