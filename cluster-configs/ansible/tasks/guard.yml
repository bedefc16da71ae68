# No machine of this run is a member. A new cluster in place of a lost one would issue the same numbers again.
- name: Create a cluster only on request, and only once
  ansible.builtin.fail:
    msg: >-
      All machines are empty, and no cluster was created.
      {% if tranca_marker is exists %}The cluster '{{ tranca_given.cluster }}' has existed, so restore it:
      see "All machines are lost" in README.md. To give up its data instead, move {{ [tranca_folder, tranca_hidden] | unique | select('exists') | join(' and ') }} away.
      {% else %}If your cluster was lost, see "All machines are lost" in README.md.
      {% endif %}For a new cluster, add: -e tranca_create=true
  when: ansible_play_hosts | length == groups.tranca | length and not tranca_may_create
  run_once: true

- name: Create a cluster only with all its machines
  ansible.builtin.fail:
    msg: "A new cluster needs all machines. This run lacks {{ groups.tranca | difference(ansible_play_hosts) | join(', ') }}."
  when: ansible_play_hosts | length < groups.tranca | length and tranca_may_create
  run_once: true
