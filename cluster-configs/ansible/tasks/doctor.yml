- vars:
    problems: "{{ (tranca_doctor.stdout | from_json).findings | rejectattr('severity', 'eq', 'ok') | list }}"
    # Without a license in the inventory, its absence is expected.
    failures: "{{ problems | selectattr('severity', 'eq', 'bad') | rejectattr('code', 'in', [] if 'license' in tranca_given else ['licenseMissing']) | list }}"
    fetched: >-
      {{ ansible_play_hosts | map('extract', hostvars) | map(attribute='tranca_exported.files', default=[]) | flatten | map(attribute='path')
         | map('relpath', tranca_export) | reject('search', '/') | unique | sort }}
    refusals: "{{ ansible_play_hosts | map('extract', hostvars) | map(attribute='tranca_refusal', default='') | select | list }}"
  block:
    - name: Wait until tranca doctor finds the cluster ready
      ansible.builtin.command: tranca doctor -o json
      register: tranca_doctor
      # New members prove their hardlocks within seconds, and write their first backup after a minute.
      until: >-
        tranca_doctor is failed or tranca_doctor.attempts > (3 if failures else 18)
        or not (failures or 'neverBackedUp' in problems | map(attribute='code'))
      retries: 20
      delay: 5
      failed_when: tranca_doctor.rc not in [0, 1]
      check_mode: false
      changed_when: false

    - name: Show the result
      ansible.builtin.debug:
        msg:
          # The problems that `tranca doctor` has found are printed as one text and not as a list, because Ansible would
          # wrap long list items and so break the commands that they recommend.
          doctor: |
            {% for problem in problems %}- {{ problem.text }}
            {% else %}No problem was found.
            {% endfor %}
          files: "{{ tranca_folders | join(', ') }}"
          new: "{{ fetched }}"
      # If a member has refused an option, this task does not fail, so that a later task can fail and name that option.
      failed_when: failures | length > 0 and refusals | length == 0
