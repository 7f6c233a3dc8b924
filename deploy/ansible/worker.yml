# Installs workers on all hosts of the group "workers", and upgrades them one after the other:
#   ansible-playbook -i inventory deploy/ansible/worker.yml -e package=stampede-0.6.0.tgz -e redis_url=redis://10.0.0.5:6379 -e secret_file=cluster.secret
# The hosts need Node.js 26 or newer. The identity of each node stays on its host: nothing is copied into its data folder.
- name: Stampede workers
  hosts: workers
  become: true
  serial: 1
  vars:
    settings: {}
  tasks:
    - name: Read the version of Node.js
      ansible.builtin.command: node --version
      register: node
      changed_when: false
    - name: Check that Node.js is new enough
      ansible.builtin.assert:
        that: node.stdout is version('v26.0.0', '>=')
        fail_msg: 'Stampede needs Node.js 26 or newer. This host has {{ node.stdout }}.'
    - name: Create the folder for the settings
      ansible.builtin.file:
        path: /etc/stampede
        state: directory
        mode: '0755'
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ (lookup('env', 'PWD'), package) | path_join }}"
        dest: /etc/stampede/package.tgz
        mode: '0644'
      notify: Restart the worker
      register: copied
    - name: Install the package
      when: copied is changed
      block:
        - name: Run npm install
          ansible.builtin.command: npm install --global --offline --prefix /usr/local /etc/stampede/package.tgz
          changed_when: true
      rescue:
        - name: Remove the package, so that the next run installs it again
          ansible.builtin.file:
            path: /etc/stampede/package.tgz
            state: absent
        - name: Stop, because npm has failed
          ansible.builtin.fail:
            msg: '{{ ansible_failed_result.stderr }}'
    - name: Copy the secret of the cluster
      ansible.builtin.copy:
        src: "{{ (lookup('env', 'PWD'), secret_file) | path_join }}"
        dest: /etc/stampede/secret
        mode: '0600'
      no_log: true
      notify: Restart the worker
    - name: Write the settings
      ansible.builtin.copy:
        dest: /etc/stampede/worker.env
        mode: '0600'
        content: |
          STAMPEDE_REDIS_URL={{ redis_url }}
          {% for name, value in settings.items() %}
          {{ name }}={{ value }}
          {% endfor %}
      no_log: true
      notify: Restart the worker
    - name: Copy the service
      ansible.builtin.copy:
        src: ../stampede-worker.service
        dest: /etc/systemd/system/stampede-worker.service
        mode: '0644'
      notify: Restart the worker
    - name: Start the worker now and with the system
      ansible.builtin.systemd_service:
        name: stampede-worker
        enabled: true
        state: started
        daemon_reload: true
  handlers:
    - name: Restart the worker
      ansible.builtin.systemd_service:
        name: stampede-worker
        state: restarted
        daemon_reload: true
    # The next host is only upgraded when this one can take over load.
    - name: Wait until the worker is ready
      listen: Restart the worker
      ansible.builtin.uri:
        url: "http://127.0.0.1:{{ settings.STAMPEDE_HEALTH_PORT | default(9465) }}/readyz"
      register: health
      until: health.status == 200
      retries: 30
      delay: 1
