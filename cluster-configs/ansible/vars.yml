# Values that follow from the inventory. There is nothing to edit here.

# The filter to_json decrypts !vault values. From ansible-core 2.19 on, to_nice_yaml does not.
tranca_given: >-
  {{ tranca_options | combine(tranca_host_options | default({})) | to_json | from_json
     | dict2items | rejectattr('value', 'none') | items2dict }}

# These options name files on the controller. tasks/paths.yml sets the paths of the files that the playbook writes there.
tranca_file_options: [secret-file, password-file, smtp-password-file, vendor-key, license, alarm-ca]
tranca_given_files: "{{ tranca_given | dict2items | selectattr('key', 'in', tranca_file_options) | items2dict }}"
# A first password is generated only for a new cluster. The user of an existing cluster has a password already.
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
# The license has its own step, which also installs renewed keys. The option `user` needs a password file.
tranca_config: >-
  {{ {'members': tranca_members} | combine(tranca_given, dict(tranca_files | zip(tranca_files)))
     | dict2items | rejectattr('key', 'in', ['license', 'user'] if tranca_lacks_password else ['license']) | items2dict }}

tranca_empty_hosts: "{{ ansible_play_hosts | map('extract', hostvars) | rejectattr('tranca_is_member') | map(attribute='inventory_hostname') | list }}"
tranca_may_create: "{{ tranca_create | default(false) | bool and tranca_marker is not exists }}"
