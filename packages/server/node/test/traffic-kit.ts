import { featureLevel } from '@tranca/protocol'
import { type Entry, MemoryStorage, type Message, RawNode } from '@tranca/raft-ts'
import type { LogPoint } from '@tranca/storage'
import { pino } from 'pino'
import { Histories } from '../src/members/histories.ts'
import { RaftTraffic } from '../src/members/raft-traffic.ts'
import type { PeerHub } from '../src/peers/peer-hub.ts'
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from '../src/peers/raft-codec.ts'
import type { SnapshotSender } from '../src/peers/snapshot-transfer.ts'
import { EntryReader } from '../src/replica/entry-reader.ts'
import type { Replica } from '../src/replica/replica.ts'
import type { Storing } from '../src/replica/storing.ts'
import { entriesOf, logOf } from './log-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

export const confState = {
  voters: [1, 2],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
}

const ours = logOf(entriesOf(0, '1a', '1b', '1c', '1d', '1e'))

/**
 * Member 2 of the voters, whose log ends at index 5 of term 1; only the first entry is known to be committed.
 *
 * @param options.reads entries that come are read, as by a replica; words are no entries
 * @param options.forgot it lost what it had, and has no vote; others have told it of this term
 */
export function trafficOf(options: { voters?: readonly number[]; reads?: boolean; forgot?: number } = {}) {
  const { voters = confState.voters, reads = false, forgot } = options
  const log = ours
  const storage = new MemoryStorage()
  storage.applySnapshot({ index: 1, term: 1, confState: { ...confState, voters }, data: new Uint8Array(0) })
  storage.append(entriesOf(1, '1b', '1c', '1d', '1e'))
  storage.setHardState({ term: 1, vote: 0, commit: 1 })
  const raft = new RawNode({
    id: 2,
    electionTick: 10,
    heartbeatTick: 1,
    storage,
    applied: 1,
    asyncStorageWrites: true,
    random: () => 0,
  })
  const held: string[] = []
  const reader = new EntryReader(featureLevel)
  const sent: PeerMessage[] = []
  const histories = new Histories({
    self: 2,
    log,
    commit: () => 1,
    clock: new VirtualClock(),
    logger: pino({ level: 'silent' }),
    nameOf: (id) => `n${id}`,
    stored: [],
    changed: () => {},
    greetAgain: () => {},
  })
  const traffic = new RaftTraffic({
    preVoted: () => {},
    self: 2,
    hub: {
      send: (_to: number, _kind: number, bodies: Uint8Array[][]) => {
        for (const parts of bodies) sent.push(decodePeerMessage(Buffer.concat(parts)))
        return true
      },
    } as unknown as PeerHub,
    log,
    histories,
    storing: {
      commit: 1,
      hold: () => held.push('held'),
      release: () => held.push('released'),
    } as unknown as Storing,
    snapshots: {} as SnapshotSender,
    replica: () =>
      ({
        raft,
        step: (message: Message) => raft.step(message),
        check: (entry: Entry) => reads && reader.check(entry),
      }) as unknown as Replica,
    mayVote: () => forgot === undefined,
    mayVoteFor: () => false,
    newestTerm: () => forgot ?? 0,
    failed: (error) => {
      throw new Error(`the member died: ${error.message}`, { cause: error })
    },
  })
  /** An append of member 1, who leads term 2. */
  const append = (prev: LogPoint, ...words: readonly string[]) => {
    const { index, term: logTerm, sum } = prev
    const entries = entriesOf(index, ...words)
    const message = {
      type: 'append',
      from: 1,
      to: 2,
      term: 2,
      index,
      logTerm,
      sum,
      commit: 1,
      entries,
    } as const
    traffic.receive(1, Buffer.concat(encodePeerMessage(message)))
  }
  return { raft, storage, reader, log, ours, traffic, histories, held, sent, append }
}
