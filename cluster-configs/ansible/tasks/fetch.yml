- name: Write a backup
  ansible.builtin.command: tranca backup --out {{ tranca_export }}/{{ tranca_given.cluster }}-{{ now(true, '%Y%m%dT%H%M%SZ') }}.tranca
  when: tranca_marker is not exists or tranca_licensed is changed
  changed_when: true
  run_once: true

# The recovery file contains settings, such as those of the alarms, so it is written again after options have changed.
- name: Write a new recovery file
  ansible.builtin.command: tranca backup --recovery-file {{ tranca_export }}/{{ tranca_given.cluster }}.recovery
  when: ansible_play_hosts | map('extract', hostvars) | map(attribute='tranca_applied') | flatten | difference(['client']) | length > 0
  changed_when: true
  run_once: true

- name: Find the files for the controller
  ansible.builtin.find: { paths: "{{ tranca_export }}", recurse: true, file_type: any }
  register: tranca_exported

- name: Fetch the recovery file, the backup and the client folders
  ansible.builtin.fetch: { src: "{{ item }}", dest: "{{ folder }}/{{ path }}", flat: true }
  vars:
    path: "{{ item | relpath(tranca_export) }}"
    # The recovery file and the clients' folders contain private keys, so they go into the folder for secrets.
    folder: "{{ tranca_secrets_folder if '/' in path or path.endswith('.recovery') else tranca_folder }}"
  loop: "{{ tranca_exported.files | selectattr('isreg') | map(attribute='path') | list }}"
  throttle: 1
  no_log: true

- name: Delete them on the machine
  ansible.builtin.file: { path: "{{ item }}", state: absent }
  loop: "{{ tranca_exported.files | map(attribute='path') | list }}"

- delegate_to: localhost
  become: false
  run_once: true
  block:
    - name: Note on the controller that the cluster exists
      ansible.builtin.copy:
        content: "While this file exists, the playbook creates no new cluster in place of a lost one.\n"
        dest: "{{ tranca_marker }}"
        mode: "0600"

    - name: Keep the fetched files private
      ansible.builtin.file: { path: "{{ item }}", mode: go=, recurse: true, follow: false }
      loop: "{{ tranca_folders }}"
