# Three members, each with a hardlock: any two of them may fail to prove theirs. Member 3:
#   npx tranca node start --config cluster-configs/three-keyed/n3.yml
# On machines of their own, write each machine's address in place of 127.0.0.1, the same list in all three files, and
# add certificates (see three-nodes-tls).

cluster: three-keyed
id: 3

# Relative to this file.
data: ../../.tranca/three-keyed/n3

members:
  - { id: 1, name: n1, peer: 127.0.0.1:5655, client: 127.0.0.1:5555 }
  - { id: 2, name: n2, peer: 127.0.0.1:5656, client: 127.0.0.1:5556 }
  - { id: 3, name: n3, peer: 127.0.0.1:5657, client: 127.0.0.1:5557 }

# A second path between machines, such as a cable of its own from n1 to n2: write both addresses of a member, and one of them
# may fail. docs/operations.md, "Two paths between members".
#   - { id: 1, name: n1, peer: [10.0.0.1:5655, 192.168.9.1:5655], client: 10.0.0.1:5555 }

listen:
  # Health and metrics over HTTP: /livez, /readyz, /leader, /metrics.
  admin: 127.0.0.1:5757

# One address for programs that know only one: at the machine of the leader, never at two. For members on machines of their
# own; docs/virtual-address.md.
# virtualAddress: { address: 10.0.0.10/24, interface: eth0 }

# What this member proves with that it may lead, in this order. One that is missing is no outage while another is there.
# docs/hardlock.md tells how to install them.
hardlock:
  devices:
    - driver: yubikey-hmac

# The license key says whether a hardlock is needed. To install one, a member needs the public key of your vendor:
# license:
#   vendorPublicKey: vendor-public.pem
