# Ansible reads each file below an inventory folder as a list of hosts, except in hidden folders. So the cluster's files
# need a hidden folder if the inventory is a folder.
- name: Look whether the inventory is a folder
  ansible.builtin.set_fact:
    tranca_has_inventory_folder: >-
      {{ ansible_inventory_sources | select('directory') | map('realpath') | product(['/']) | map('join')
         | select('in', inventory_dir | realpath ~ '/') | list | length > 0 }}
    tranca_visible: "{{ inventory_dir }}/{{ tranca_given.cluster }}"
    tranca_hidden: "{{ inventory_dir }}/.{{ tranca_given.cluster }}"

# If the cluster already has a folder on the controller, that folder stays in use, because the user's scripts may read
# it.
- name: Choose the cluster's folder on the controller
  ansible.builtin.set_fact:
    tranca_folder: >-
      {{ tranca_hidden if tranca_visible is not exists and (tranca_hidden is exists or tranca_has_inventory_folder) else tranca_visible }}

# The cluster's secret and the user's password file are looked for beside the inventory, in the folder that is named
# after the cluster, and in its hidden variant (such as `erp` and `.erp`). A file that exists in either is never
# generated again.
- name: Find the secrets on the controller
  vars:
    is_exposed: "{{ tranca_has_inventory_folder and tranca_folder == tranca_visible }}"
    safe: "{{ tranca_hidden if is_exposed else tranca_folder }}"
    both: "{{ [tranca_folder ~ '/', tranca_hidden ~ '/'] }}"
    password: "{{ tranca_given.user | default('') }}.password"
    paths:
      secret-file: "{{ both | product(['cluster.secret']) | map('join') | select('exists') | first | default(safe ~ '/cluster.secret') }}"
      password-file: "{{ both | product([password]) | map('join') | select('exists') | first | default(safe ~ '/' ~ password) }}"
  ansible.builtin.set_fact:
    tranca_is_exposed: "{{ is_exposed }}"
    tranca_secrets_folder: "{{ safe }}"
    tranca_folders: "{{ [tranca_folder, safe] | unique }}"
    tranca_marker: >-
      {{ both | product(['cluster-exists.txt']) | map('join') | select('exists') | first | default(tranca_folder ~ '/cluster-exists.txt') }}
    tranca_generated_files: >-
      {{ paths | dict2items | rejectattr('key', 'in', tranca_given | list + ([] if 'user' in tranca_given else ['password-file'])) | items2dict }}
