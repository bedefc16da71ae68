# Installs a cluster, changes it, upgrades it, and replaces lost machines. See README.md.
- name: Prepare the machines
  hosts: tranca
  gather_facts: false
  become: true
  vars_files: [vars.yml]
  environment: "{{ tranca_environment }}"
  tasks:
    - ansible.builtin.import_tasks: tasks/inspect.yml
    - ansible.builtin.import_tasks: tasks/paths.yml
    - ansible.builtin.import_tasks: tasks/install.yml
      when: tranca_is_outdated and not tranca_is_member
    - ansible.builtin.import_tasks: tasks/guard.yml
      when: tranca_empty_hosts == ansible_play_hosts
    - ansible.builtin.import_tasks: tasks/configure.yml
    # Empty machines join first, because an upgrade needs their votes.
    - ansible.builtin.import_tasks: tasks/init.yml
      when: tranca_empty_hosts | length > 0 and not (tranca_is_member and tranca_is_outdated)

- name: Upgrade the followers, one at a time
  hosts: tranca
  serial: 1
  gather_facts: false
  become: true
  vars_files: [vars.yml]
  environment: "{{ tranca_environment }}"
  tasks:
    - ansible.builtin.import_tasks: tasks/upgrade.yml
      when: tranca_is_member and tranca_is_outdated and not tranca_is_leader

- name: Upgrade the leader
  hosts: tranca
  serial: 1
  gather_facts: false
  become: true
  vars_files: [vars.yml]
  environment: "{{ tranca_environment }}"
  tasks:
    - ansible.builtin.import_tasks: tasks/upgrade.yml
      when: tranca_is_member and tranca_is_outdated and tranca_is_leader

- name: Complete the cluster
  hosts: tranca
  gather_facts: false
  become: true
  vars_files: [vars.yml]
  environment: "{{ tranca_environment }}"
  tasks:
    - name: A dry run cannot ask an empty machine
      ansible.builtin.meta: end_host
      when: ansible_check_mode and not tranca_is_member
    - ansible.builtin.import_tasks: tasks/init.yml
      when: tranca_is_member
    - ansible.builtin.import_tasks: tasks/license.yml
      run_once: true
    - ansible.builtin.import_tasks: tasks/fetch.yml
      when: not ansible_check_mode
    - ansible.builtin.import_tasks: tasks/exposure.yml
      when: tranca_has_inventory_folder
      run_once: true
    - ansible.builtin.import_tasks: tasks/doctor.yml
      run_once: true
    # This task comes last, so that an option that a member has refused does not prevent the installation of a new
    # license key.
    - name: Stop if an option was not applied
      ansible.builtin.fail: { msg: "{{ tranca_refusal }}" }
      when: tranca_refusal | default('') != ''
