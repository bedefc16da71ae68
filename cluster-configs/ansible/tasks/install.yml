# The module apt would need python3-apt, and so the internet. apt-get refuses an older version.
- name: Install the package
  ansible.builtin.command: apt-get install --yes --reinstall -o DPkg::Lock::Timeout=120 {{ tranca_cache }}.deb
  environment: { DEBIAN_FRONTEND: noninteractive }
  changed_when: true

- name: Report the installation
  ansible.builtin.debug:
    msg: "A real run installs the package, and {{ 'restarts the member' if tranca_is_member else 'makes this machine a member' }}."
  changed_when: true
  when: ansible_check_mode
