- when: not ansible_check_mode
  vars:
    deadline: "{{ '%Y-%m-%dT%H:%M:%SZ' | strftime(now().timestamp() + 3600, utc=true) }}"
    init: "tranca init --config {{ tranca_setup }}/cluster.yml {{ '--create-until ' ~ deadline if tranca_may_create else '' }}"
    error_line: '^\{"error":'
  block:
    - name: Set up the member
      ansible.builtin.command: "{{ init }} -o json"
      register: tranca_init
      changed_when: tranca_init.rc == 0 and (tranca_init.stdout | from_json).changed
      failed_when: tranca_init.rc != 0 and tranca_init.stderr is not search(error_line, multiline=true)

    - name: Stop if the set-up was refused
      ansible.builtin.fail:
        msg: "{{ (tranca_init.stderr_lines | select('match', error_line) | last | from_json).error.message }}"
      when: tranca_init.rc != 0

    - name: Wait until all members vote
      ansible.builtin.command: "{{ init }} --wait 3m"
      when: not tranca_is_member or (tranca_init.stdout | from_json).state != 'member'
      changed_when: false

    - name: Show the warnings about the options
      ansible.builtin.debug: { msg: "{{ tranca_init.stderr }}" }
      when: tranca_is_member and tranca_init.stderr != ''
