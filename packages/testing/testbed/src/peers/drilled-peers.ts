import { etcd, tunedEtcd } from './etcd.ts'
import type { DrilledName, Peer } from './peer.ts'
import { zookeeper } from './zookeeper.ts'

export const drilledPeers: Readonly<Record<DrilledName, Peer>> = {
  etcd,
  'etcd-tuned': tunedEtcd,
  zookeeper,
}
