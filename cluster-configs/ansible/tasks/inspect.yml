- name: Check the inventory
  ansible.builtin.fail:
    msg: The inventory must set tranca_package and tranca_options.cluster for the group tranca.
  when: tranca_package is undefined or tranca_options.cluster is undefined
  run_once: true

- name: Check the files that the inventory names
  ansible.builtin.fail:
    msg: "{{ item.key }}: the controller has no file {{ path }}"
  vars:
    path: "{{ [inventory_dir, item.value | string | expanduser] | path_join }}"
  when: path is not file
  loop: "{{ tranca_given_files | combine({'tranca_package': tranca_package}) | dict2items }}"
  loop_control: { label: "{{ item.key }}" }
  run_once: true

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ [inventory_dir, tranca_package | string | expanduser] | path_join }}"
    dest: "{{ tranca_cache }}.deb"
    mode: "0644"
    validate: dpkg-deb --info %s
  diff: false
  register: tranca_copied

# Packages are compared by their checksums, because two builds can have the same version.
- name: Look at the machine
  ansible.builtin.shell: |
    if [ -f /etc/tranca/node.yml ]; then echo member; fi
    if [ "$(dpkg-query --show --showformat '${db:Status-Status}' tranca)" = installed ] &&
      [ "$(dpkg-query --control-show tranca md5sums)" = "$(dpkg-deb --info {{ tranca_cache }}.deb md5sums)" ]; then
      echo current
    fi
    if [ -f /etc/tranca/node.yml ] && tranca health --local --leader --quiet --timeout 3s; then echo leader; fi
    ls {{ tranca_setup }} && grep '^user: ' {{ tranca_setup }}/cluster.yml || true
  check_mode: false
  changed_when: false
  register: tranca_found

- name: Note what the machine needs
  ansible.builtin.set_fact:
    tranca_is_member: "{{ 'member' in tranca_found.stdout_lines }}"
    tranca_is_leader: "{{ 'leader' in tranca_found.stdout_lines }}"
    tranca_is_outdated: "{{ 'current' not in tranca_found.stdout_lines or (ansible_check_mode and tranca_copied is changed) }}"
