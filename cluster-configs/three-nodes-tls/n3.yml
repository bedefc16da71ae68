# Member 3 of a cluster of three with TLS, on this machine: see n1.yml.

cluster: three-nodes-tls
id: 3

# Relative to this file.
data: ../../.tranca/three-nodes-tls/n3

members:
  - { id: 1, name: n1, peer: 127.0.0.1:5655, client: 127.0.0.1:5555 }
  - { id: 2, name: n2, peer: 127.0.0.1:5656, client: 127.0.0.1:5556 }
  - { id: 3, name: n3, peer: 127.0.0.1:5657, client: 127.0.0.1:5557 }

# A second path between machines, such as a cable of its own from n1 to n2: write both addresses of a member, and one of them
# may fail. docs/operations.md, "Two paths between members".
#   - { id: 1, name: n1, peer: [10.0.0.1:5655, 192.168.9.1:5655], client: 10.0.0.1:5555 }

tls:
  ca: certs/ca.crt
  cert: certs/members/n3.crt
  key: certs/members/n3.key

# Clients without a certificate show a token; only its hash stands here: npx tranca token new NAME --role ROLE
# access:
#   tokens:
#     - { name: appserver-1, role: client, sha256: ... }

listen:
  # Health and metrics over HTTPS: /livez, /readyz and /leader for everybody; /status and /metrics for clients.
  admin: 127.0.0.1:5757

# One address for programs that know only one: at the machine of the leader, never at two. For members on machines of their
# own; docs/virtual-address.md.
# virtualAddress: { address: 10.0.0.10/24, interface: eth0 }
