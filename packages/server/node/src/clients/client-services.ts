import type { Ledger, Result } from '@tranca/ledger'
import type { AdminRequest, RequestOf } from '@tranca/protocol'
import type { Stream } from '../environment/transport.ts'
import type { HistoryNotes } from '../history/history-notes.ts'
import type { LeaderHint } from '../parts/address-book.ts'
import type { SetBack } from '../recovery/set-back.ts'
import type { Principal } from '../security/access.ts'
import type { RefusedClients } from '../security/refused-clients.ts'
import type { Restriction } from '../security/rights.ts'

/** The functions that `ClientHub`, which manages the client connections, needs from the rest of the node. */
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
  /**
   * Returns the node's Raft term, and the incarnation (the life of the cluster between two restores) to which the term
   * belongs. Returns undefined while the starting node does not yet take part in the cluster.
   */
  term(): { readonly term: number; readonly incarnation: string } | undefined
  /**
   * Returns true if the local end of a connection (`host:port`) is the virtual address, the IP address that moves to
   * whichever member leads.
   */
  isVirtual(local: string | undefined): boolean
  /** Returns the addresses at which the members accept client connections. */
  memberAddresses(): readonly string[]
  status(): object
  health(restriction?: Restriction): object
  /** Runs this node's diagnostic checks of its own machine, and returns the findings. */
  examine(): Promise<Result>
  /**
   * Returns the fields of the `node.certificates` response that describe this node's own certificates, not those of
   * clients.
   */
  ownCertificates(): object
  /**
   * Stores the report of an alarm job (the process that sends alarm notifications), and returns the alarm reports of
   * all members.
   */
  alarms(request: RequestOf<'node.alarms'>): object
  /**
   * Reads the password record of the named user from this node's local ledger. The read also works while the node still
   * waits for the other members after a start.
   */
  ownPassword(name: string): Result
  /** Reads one chunk of a backup. A rejected promise is treated as a bug. */
  backup(request: RequestOf<'backup.read'>): Promise<Result>
  /**
   * Executes an administrative request. A rejected promise is treated as a bug.
   *
   * @param by a human-readable description of the requester
   */
  admin(request: AdminRequest, by: string, isAdmin: boolean): Promise<Result>
  /** Records that the client of a session has sent something, so that the leader does not expire the session. */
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
  /** The tracker that is notified of each client whose credentials were accepted or refused. */
  readonly arrivals?: Pick<RefusedClients, 'accepted' | 'refused'>
  /** Called when a client has authenticated successfully. */
  credentialShown?(principal: Principal): void
  /**
   * The recorder for audit trail entries that do not come from a ledger command, such as refused connections and backup
   * downloads.
   */
  readonly history?: Pick<HistoryNotes, 'take' | 'refused' | 'forbade' | 'backupRead'>
  /**
   * The service that signs marks (records of how far the cluster has come) for clients, and checks the marks that
   * clients send back.
   */
  readonly marks?: Pick<SetBack, 'mark' | 'judge'>
  sessionConnected?(session: number, stream: Stream): void
  helloDenied(): void
  /** Counts a bug that ended a request or a connection. */
  defect(): void
}
