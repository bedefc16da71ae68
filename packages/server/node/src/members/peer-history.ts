/**
 * This file defines this node's record of another member's log, and how a handshake changes that record. All functions
 * are pure.
 */
import type { NodeId } from '@tranca/raft-ts'
import type { Hello } from '../peers/greeting.ts'
import { forkOf, type OwnLog, type PointVerdict, verdictOn } from './log-points.ts'
import type { Mark } from './memory.ts'
import { contradiction } from './roll-call.ts'

/**
 * A suspicion that a member has lost data: the member reports fewer starts or log entries than this node has recorded
 * for it.
 */
export interface HistoryDoubt {
  /** The id of the process run (one start of a member) that seems to have lost data. */
  readonly run: string
  /** A human-readable description of how the member's state contradicts this node's record of the member. */
  readonly reason: string
  /** The last index of this node's log at the time when the member was first suspected of having lost data. */
  readonly lastIndex: number
  /**
   * True once the member that seems to have lost data takes part in the cluster. Before that, the member can still
   * learn of its loss from the others, and rejoin without a vote.
   */
  readonly isActive: boolean
  /** True if this node's log contains the other member's whole log. */
  readonly isWithin: boolean
}

export interface PeerHistory {
  /**
   * The index at or before which the member's log diverges from this node's log. Undefined if no fork has been
   * detected.
   */
  readonly forkIndex?: number | undefined
  readonly doubt?: HistoryDoubt | undefined
  /**
   * The id of the member's process run (one start of a member) that was cleared of the suspicion of lost data. That run
   * is not suspected again. Otherwise each further handshake response from it could raise the same suspicion, in an
   * endless loop.
   */
  readonly clearedRun?: string
  /**
   * The id of the member's process run (one start of a member) that has sent this node a handshake request. That run
   * sends a new request whenever its findings about forked logs or lost data change, so the possibly older findings in
   * its responses are ignored.
   */
  readonly greetedRun?: string
  /** True if the member reports that this node's log has forked from its own log. */
  readonly reportsFork: boolean
  /**
   * The ids of the members that this peer suspects of having lost data, or reports as having a forked log. Forks that
   * this node has already detected are left out.
   */
  readonly suspects: readonly NodeId[]
  /**
   * The result of looking up this node's last committed entry in the member's log, from the member's last handshake
   * response.
   */
  readonly committedVerdict?: PointVerdict
}

export const unknownPeer: PeerHistory = { reportsFork: false, suspects: [] }

export interface Greeting {
  readonly hello: Hello
  /** The start count and log end that this node had recorded for the member before this handshake. */
  readonly known: Mark
  /**
   * True if the data is a response to this node's greeting (handshake request). A response can be older than a greeting
   * that the member has sent since.
   */
  readonly isAnswer: boolean
}

/** The data about this node's own log that is needed to compare it with another member's log. */
export interface OwnHistory {
  readonly self: NodeId
  readonly log: OwnLog
  readonly commit: number
  /** The ids of the members whose logs this node has found to be forked from its own log. */
  readonly forks: readonly NodeId[]
}

/**
 * Returns the updated record of a member's log (forks and suspected loss of data) after a handshake from that member.
 */
export function afterGreeting(before: PeerHistory, greeting: Greeting, own: OwnHistory): PeerHistory {
  const compared = afterComparison(before, greeting.hello, own)
  return afterMemory(afterReports(compared, greeting, own), greeting, own.log)
}

/**
 * Returns the member's record with a fork of its log at `index`. If a fork is already recorded, the first index is
 * kept. A proved fork replaces a mere suspicion of lost data (`doubt`).
 */
export function withFork(peer: PeerHistory, index: number): PeerHistory {
  return peer.forkIndex === undefined ? { ...peer, forkIndex: index, doubt: undefined } : peer
}

/**
 * Returns the member's record without the suspicion of lost data (`doubt`), and marks the suspected process run as
 * cleared.
 */
export function cleared(peer: PeerHistory): PeerHistory {
  return peer.doubt === undefined ? peer : { ...peer, doubt: undefined, clearedRun: peer.doubt.run }
}

/**
 * Compares the member's log with this node's log, and returns the member's record with a fork (conflicting log) added
 * or removed. A fork is removed when the member has a new data directory, whose log either ends before the fork or
 * matches this node's log.
 */
function afterComparison(peer: PeerHistory, hello: Hello, own: OwnHistory): PeerHistory {
  const index = forkOf(own.log, own.commit, hello.log)
  if (index !== undefined) return withFork(peer, index)
  if (peer.forkIndex === undefined || hello.forks.includes(own.self)) return peer
  const { last, committed } = hello.log
  const isEmptied = hello.standing !== 'member' && last.index < peer.forkIndex
  const isSame = committed.index >= peer.forkIndex && verdictOn(own.log, committed) === 'same'
  return isEmptied || isSame ? { ...peer, forkIndex: undefined } : peer
}

/**
 * Stores the forks and suspected losses of data that the member reports about this node and about others. A report
 * stays valid until the member sends a newer one.
 */
function afterReports(peer: PeerHistory, { hello, isAnswer }: Greeting, own: OwnHistory): PeerHistory {
  if (isAnswer && peer.greetedRun === hello.run) return peer
  const unknownForks = hello.forks.filter((id) => id !== own.self && !own.forks.includes(id))
  return {
    ...peer,
    ...(!isAnswer && { greetedRun: hello.run }),
    reportsFork: hello.forks.includes(own.self),
    suspects: [...hello.doubts, ...unknownForks],
  }
}

/**
 * Compares the starts and log end that a member reports with this node's record of them. Returns the member's record
 * with the suspicion of lost data (`doubt`) set, updated or removed.
 */
function afterMemory(peer: PeerHistory, greeting: Greeting, log: OwnLog): PeerHistory {
  const { run, standing, takesPart, log: points } = greeting.hello
  // A member that is new or rejoining is not suspected of lost data. It reports itself that it lacks data, and accepts
  // the leader's entries.
  if (standing !== 'member') return { ...peer, doubt: undefined, clearedRun: run }
  const isWithin = verdictOn(log, points.last) === 'same'
  if (peer.doubt?.run === run) {
    return { ...peer, doubt: { ...peer.doubt, isWithin, isActive: peer.doubt.isActive || takesPart } }
  }
  const reason = reasonToDoubt(peer, greeting)
  if (reason === undefined) return { ...peer, doubt: undefined }
  return { ...peer, doubt: { run, reason, lastIndex: log.lastIndex(), isActive: takesPart, isWithin } }
}

function reasonToDoubt(peer: PeerHistory, { hello, known }: Greeting): string | undefined {
  if (hello.run === known.run || hello.run === peer.clearedRun || peer.forkIndex !== undefined)
    return undefined
  // Do not suspect a member of lost data if it began to rejoin the cluster at or after the last start that this node
  // recorded for it. The member is a voter again, so it has recovered whatever it had lost.
  if (hello.joined.at > 0 && hello.joined.at >= known.starts) return undefined
  return contradiction(hello, known)
}
