# Values that follow from the inventory. There is nothing to edit here.

# The options go through the filter to_json, because it decrypts !vault values. From ansible-core 2.19 on, the filter
# to_nice_yaml does not decrypt them.
tranca_given: >-
  {{ tranca_options | combine(tranca_host_options | default({})) | to_json | from_json
     | dict2items | rejectattr('value', 'none') | items2dict }}

# The values of these options are paths of files on the controller. For the files that the playbook generates itself,
# tasks/paths.yml sets the paths.
tranca_file_options: [secret-file, password-file, smtp-password-file, vendor-key, license, alarm-ca]
tranca_given_files: "{{ tranca_given | dict2items | selectattr('key', 'in', tranca_file_options) | items2dict }}"
# This is true if the user's password file is missing and must not be generated. A password is generated only for a new
# cluster, because the user of an existing cluster has a password already.
tranca_lacks_password: >-
  {{ 'password-file' in tranca_generated_files and tranca_generated_files['password-file'] is not exists
     and not (tranca_may_create and tranca_empty_hosts == ansible_play_hosts) }}
tranca_own_files: >-
  {{ tranca_generated_files | dict2items | rejectattr('key', 'in', ['password-file'] if tranca_lacks_password else []) | items2dict }}
tranca_files: "{{ tranca_own_files | combine(tranca_given_files) }}"

# On the machines. Each file has the name of its option there.
tranca_cache: /var/cache/tranca
tranca_setup: /etc/tranca/setup
tranca_export: /etc/tranca/export
tranca_members: >-
  {% for name in groups.tranca %}{{ name }}={{ hostvars[name].ansible_host | default(name) }}{{ '' if loop.last else ',' }}{% endfor %}
tranca_environment: "{{ {'TRANCA_LANG': tranca_options.language | string} if tranca_options.language | default('') else {} }}"
# The options for `tranca init`. They leave out `license`, because a separate step installs and renews the key. They
# leave out `user` if there is no password file, because that option needs one.
tranca_config: >-
  {{ {'members': tranca_members} | combine(tranca_given, dict(tranca_files | zip(tranca_files)))
     | dict2items | rejectattr('key', 'in', ['license', 'user'] if tranca_lacks_password else ['license']) | items2dict }}

tranca_empty_hosts: "{{ ansible_play_hosts | map('extract', hostvars) | rejectattr('tranca_is_member') | map(attribute='inventory_hostname') | list }}"
tranca_may_create: "{{ tranca_create | default(false) | bool and tranca_marker is not exists }}"
