- when: "'license' in tranca_given and not ansible_check_mode"
  block:
    - name: Ask whether the license key is new
      ansible.builtin.command: tranca key install {{ tranca_setup }}/license --dry-run -o json
      register: tranca_key
      changed_when: false
      # The cluster has this key, or a newer one.
      failed_when: tranca_key.rc != 0 and (tranca_key.stdout ~ tranca_key.stderr) is not search('"(keyReplayed|keyOlder)"')

    - name: Install the license key
      ansible.builtin.command: tranca key install {{ tranca_setup }}/license --yes
      when: tranca_key.rc == 0
      register: tranca_licensed
      changed_when: true

- name: Write the request for the TPMs
  ansible.builtin.command: tranca hardlock tpm request --all --out {{ tranca_export }}/{{ tranca_given.cluster }}.request.json
  args:
    creates: "{{ tranca_export }}/{{ tranca_given.cluster }}.request.json"
  when: tranca_tpm_request | default(false) | bool
