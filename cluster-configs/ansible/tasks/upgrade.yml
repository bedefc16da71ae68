# A failure here ends the whole playbook, so no further member stops.
- name: Ask whether the cluster continues without this member
  ansible.builtin.command: tranca doctor --before-stop {{ inventory_hostname | quote }}
  register: tranca_stop
  # The member before this one may still be catching up, or proving its hardlock.
  until: tranca_stop.rc == 0
  retries: 6
  delay: 5
  check_mode: false
  changed_when: false

- name: Ask the new version whether the cluster is ready
  ansible.builtin.shell: |
    set -e
    new=$(mktemp --directory {{ tranca_cache }}.XXXXXX)
    trap 'rm -r "$new"' EXIT
    dpkg-deb --extract {{ tranca_cache }}.deb "$new"
    "$new/usr/bin/tranca" upgrade check
  changed_when: false

# The package restarts the member, and a leader hands over first.
- ansible.builtin.import_tasks: install.yml

- name: Wait until the member works again
  ansible.builtin.command: tranca health --local
  register: tranca_health
  until: tranca_health.rc == 0
  retries: 60
  delay: 3
  changed_when: false
  when: not ansible_check_mode
