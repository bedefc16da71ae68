import type { Ledger, Result } from '@tranca/ledger'
import type { AdminRequest, RequestOf } from '@tranca/protocol'
import type { Stream } from '../environment/transport.ts'
import type { HistoryNotes } from '../history/history-notes.ts'
import type { LeaderHint } from '../parts/address-book.ts'
import type { SetBack } from '../recovery/set-back.ts'
import type { Principal } from '../security/access.ts'
import type { RefusedClients } from '../security/refused-clients.ts'
import type { Restriction } from '../security/rights.ts'

/** The functions that the hub needs from its node. */
export interface ClientServices {
  identity(): {
    cluster: string
    node: number
    name: string
    role: string
    software: string
    draining: boolean
  }
  leader(): LeaderHint | undefined
  /** The node's term, and the history in which it counts. Undefined as long as the node takes no part. */
  term(): { readonly term: number; readonly incarnation: string } | undefined
  /** This end of a connection, `host:port`, is at the address that moves with the leader. */
  isVirtual(local: string | undefined): boolean
  /** Where the members serve clients. */
  memberAddresses(): readonly string[]
  status(): object
  health(restriction?: Restriction): object
  /** What this node finds out about its machine. */
  examine(): Promise<Result>
  /** The fields of `node.certificates` that are about the node itself. */
  ownCertificates(): object
  /** Takes the report of an alarm job, and returns those of all members. */
  alarms(request: RequestOf<'node.alarms'>): object
  /** From this node's ledger, also while the node still waits for its peers after a start. */
  ownPassword(name: string): Result
  /** A piece of a backup, later; a thrown error is a defect. */
  backup(request: RequestOf<'backup.read'>): Promise<Result>
  /** Answers later; a thrown error is a defect. `by`: who asks, for people. */
  admin(request: AdminRequest, by: string, isAdmin: boolean): Promise<Result>
  /** Session life as the leader's memory needs it. */
  sessionHeard(session: number): void
  sessionOpened(one: {
    session: number
    generation: number
    ttlMs: number
    minLifeMs?: number | undefined
  }): void
  readsServed(count: number): void
  licenseDenied(cause: string, isHomologation: boolean): void
  readonly commandRefused?: Ledger['noteRefusal']
  /** Hears who was let in, and who was not. */
  readonly arrivals?: Pick<RefusedClients, 'accepted' | 'refused'>
  /** A client has proved who it is. */
  credentialShown?(principal: Principal): void
  /** Gets what belongs into the history, and does not pass the ledger. */
  readonly history?: Pick<HistoryNotes, 'take' | 'refused' | 'forbade' | 'backupRead'>
  /** Signs the marks for clients, and judges those that they show. */
  readonly marks?: Pick<SetBack, 'mark' | 'judge'>
  sessionConnected?(session: number, stream: Stream): void
  helloDenied(): void
  /** Counts a bug that ended a request or a connection. */
  defect(): void
}
