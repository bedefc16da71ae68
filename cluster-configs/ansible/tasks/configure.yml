- name: Create the cluster's folder on the controller
  ansible.builtin.file: { path: "{{ item }}", state: directory, mode: "0700" }
  loop: "{{ tranca_folders }}"
  delegate_to: localhost
  become: false
  run_once: true

- name: Keep that folder out of git
  ansible.builtin.copy: { content: "*\n", dest: "{{ item }}/.gitignore", mode: "0600", force: false }
  loop: "{{ tranca_folders }}"
  delegate_to: localhost
  become: false
  run_once: true

# A run from a second controller must not change them.
- name: Fetch the secrets that only the machines have
  ansible.builtin.fetch: { src: "{{ tranca_setup }}/{{ item.key }}", dest: "{{ item.value }}", flat: true }
  loop: "{{ tranca_generated_files | dict2items }}"
  when:
    - item.value is not exists and item.key in tranca_found.stdout_lines and not ansible_check_mode
    # A machine's password file is fetched only if the previous run wrote it for the same user as the inventory names
    # now.
    - "item.key != 'password-file' or 'user: ' ~ tranca_given.user in tranca_found.stdout_lines"
  throttle: 1
  no_log: true

- name: Check that the secret of the other machines is known
  ansible.builtin.fail:
    msg: The controller has no file {{ tranca_files['secret-file'] }}. Run the playbook on all machines.
  when:
    - "'secret-file' in tranca_generated_files and tranca_files['secret-file'] is not exists"
    - ansible_play_hosts | length < groups.tranca | length and not ansible_check_mode
    - tranca_empty_hosts == ansible_play_hosts
  run_once: true

- name: Generate the missing secrets
  ansible.builtin.copy:
    content: "{{ lookup('ansible.builtin.password', '/dev/null', length=40, chars=['ascii_letters', 'digits']) }}\n"
    dest: "{{ item }}"
    mode: "0600"
  loop: "{{ tranca_own_files.values() | list }}"
  when: item is not exists
  delegate_to: localhost
  become: false
  run_once: true
  diff: false
  no_log: true

- name: Create the folders for the options and for the controller's files
  ansible.builtin.file: { path: "{{ item }}", state: directory, mode: "0700" }
  loop: ["{{ tranca_setup }}", "{{ tranca_export }}"]

- name: Copy the keys and secrets
  ansible.builtin.copy: { src: "{{ path }}", dest: "{{ tranca_setup }}/{{ item.key }}", mode: "0600" }
  vars:
    path: "{{ [inventory_dir, item.value | expanduser] | path_join }}"
  loop: "{{ tranca_files | dict2items }}"
  loop_control: { label: "{{ item.key }}" }
  when: path is exists or not ansible_check_mode
  diff: false

# The address of a webhook or a watcher is a secret too.
- name: Write the options
  ansible.builtin.copy:
    content: "{{ tranca_config | to_nice_yaml(sort_keys=false) }}"
    dest: "{{ tranca_setup }}/cluster.yml"
    mode: "0600"
  diff: false
  no_log: true
