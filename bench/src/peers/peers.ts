import { etcd } from '@tranca/testbed/peers/etcd'
import type { Peer, PeerName } from '@tranca/testbed/peers/peer'
import { zookeeper } from '@tranca/testbed/peers/zookeeper'
import { bare } from './bare/bare.ts'
import { postgres } from './postgres/postgres.ts'
import { redis } from './redis.ts'

export const peers: Readonly<Record<PeerName, Peer>> = { postgres, etcd, zookeeper, redis, bare }
