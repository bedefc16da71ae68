import type { DevHost } from '@tranca/dev-cluster'
import type { ClientConfig } from 'pg'
import type { TlsFiles } from '../tls.ts'
import type { PeerServer } from './server.ts'

/** The systems that can be compared with Tranca. */
export const peerNames = ['postgres', 'etcd', 'zookeeper', 'redis', 'bare'] as const
export type PeerName = (typeof peerNames)[number]

/** What Tranca is compared with: a peer, or its limit. */
export type RivalName = PeerName | NonNullable<Peer['limit']>['name']

/** Works that are compared. */
export type PeerWork =
  'lock' | 'advisory' | 'sequence' | 'gapless' | 'document' | 'document-20ms' | 'hand-over'

/** The prefix of the variables in which a load program finds its files for TLS. */
export const LOAD_TLS = 'LOAD'

/** Peers that have a failover; `etcd-tuned`: heartbeats of 20 ms, elections after 200 ms. */
export const drilledNames = ['etcd', 'etcd-tuned', 'zookeeper'] as const
export type DrilledName = (typeof drilledNames)[number]

/** How one peer is built, started and driven. */
export interface Peer {
  readonly name: PeerName
  /** Its group in the script for system packages. */
  readonly needsPackages: boolean
  /** Explains for people what one operation of each work is in this system. */
  readonly works: Readonly<Partial<Record<PeerWork, string>>>
  /** A second side on the same servers, which promises less than Tranca and so shows what is possible at best. */
  readonly limit?: {
    readonly name: 'nextval'
    readonly works: Peer['works']
    readonly env: PeerServers['env']
  }
  /** Builds the load program if it is older than its source; returns the command that starts it. */
  readonly build: (directory: string, signal: AbortSignal) => Promise<readonly string[]>
  /** Starts its servers with their data in `directory`. */
  readonly start: (directory: string, signal: AbortSignal, tls?: TlsFiles) => Promise<PeerServers>
  /** The same with each member on a host of its own; absent if the peer cannot do that. */
  readonly startOn?: (hosts: readonly DevHost[], ...rest: Parameters<Peer['start']>) => Promise<PeerServers>
}

/** The running servers of a peer. */
export interface PeerServers {
  readonly version: string
  readonly settings: string
  /** Of all servers, as the load program takes them. */
  readonly addresses: string
  /** The addresses with which its clients are fastest. */
  readonly fastAddresses: (signal: AbortSignal) => Promise<string>
  /** The variables of its load program. */
  readonly env?: Readonly<Record<string, string>>
  /** Where Tranca's clients write their documents. */
  readonly database?: ClientConfig
  /** Asked before each round, while the clients are connected. */
  readonly pids: () => readonly number[] | Promise<readonly number[]>
  /** Absent if there is only one server. */
  readonly members?: PeerMembers
  /** Kills them, because their data are not needed. */
  readonly close: () => Promise<void>
}

/** The members of a peer, by their positions. */
export interface PeerMembers {
  /** Waits for one that leads. */
  readonly leader: (signal: AbortSignal) => Promise<number>
  readonly server: (position: number) => PeerServer
  /** Starts a member whose process is gone. */
  readonly restart: (position: number) => void
  /** Resolves when all serve. */
  readonly whenReady: (signal: AbortSignal) => Promise<void>
}
