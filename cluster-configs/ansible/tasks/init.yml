- when: not ansible_check_mode
  vars:
    deadline: "{{ '%Y-%m-%dT%H:%M:%SZ' | strftime(now().timestamp() + 3600, utc=true) }}"
    init: "tranca init --config {{ tranca_setup }}/cluster.yml -o json {{ '--create-until ' ~ deadline if tranca_may_create else '' }}"
  block:
    - name: Set up the member
      ansible.builtin.command: "{{ init }}"
      register: tranca_init
      changed_when: tranca_init.rc == 0 and (tranca_init.stdout | from_json).changed

    - name: Wait until all members vote
      ansible.builtin.command: "{{ init }} --wait 3m"
      when: not tranca_is_member or (tranca_init.stdout | from_json).state != 'member'
      changed_when: false

    - name: Show the warnings about the options
      ansible.builtin.debug: { msg: "{{ tranca_init.stderr }}" }
      when: tranca_is_member and tranca_init.stderr != ''
