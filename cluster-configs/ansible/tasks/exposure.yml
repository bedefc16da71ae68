- name: Warn that Ansible reads the cluster's folder as inventory
  ansible.builtin.debug:
    msg: |-
      WARNING: Ansible takes the secret and the password in {{ tranca_folder }} for host names.
      They may be in logs of Ansible and of your DNS server. Move the files to a hidden folder:
        cp -a {{ (tranca_folder ~ '/.') | quote }} {{ tranca_hidden | quote }} && rm -r {{ tranca_folder | quote }}
      Then change both: see "An inventory folder" in README.md.
  when: tranca_is_exposed

- name: Warn that Ansible reads a file of the options as inventory
  ansible.builtin.debug:
    msg: |-
      WARNING: Ansible takes the content of {{ path }} for a host name.
      It may be in logs of Ansible and of your DNS server. Move the file out of the inventory folder,
      and correct the option {{ item }}. Then change the content: see "An inventory folder" in README.md.
  vars:
    path: "{{ [inventory_dir, tranca_given[item] | expanduser] | path_join }}"
  loop: [secret-file, password-file, smtp-password-file]
  when: item in tranca_given and lookup('ansible.builtin.file', path) in groups.all
