import { Buffer } from 'node:buffer'
import { decodeConfChange, type Message } from '@tranca/raft-ts'
import { FrameKind, PeerFrameReader, peerFrame } from '../../src/peers/frames.ts'
import { encodePeerMessage, isPeerMessage, type PeerMessage } from '../../src/peers/raft-codec.ts'
import { trafficOf } from '../traffic-kit.ts'
import { entrySamples } from './ledger-samples.ts'
import type { Target } from './target.ts'

/** What the member holds already are words, and no entries. */
const ownEnd = 5
const envelope = { from: 1, to: 2, term: 1 }
const messages: readonly PeerMessage[] = [
  { type: 'heartbeat', ...envelope, commit: 3, context: '' },
  { type: 'vote', ...envelope, term: 2, index: 9, logTerm: 2, transfer: true },
  { type: 'preVote', ...envelope, term: 2, index: 9, logTerm: 1, transfer: false },
  { type: 'timeoutNow', ...envelope },
  ...[1, 2, 3].flatMap((term): PeerMessage[] => [
    { type: 'preVoteResponse', ...envelope, term, reject: false },
    { type: 'voteResponse', ...envelope, term, reject: false },
    { type: 'appendResponse', ...envelope, term, index: 6, reject: false, rejectHint: 0, logTerm: 0 },
    { type: 'appendResponse', ...envelope, term, index: 6, reject: true, rejectHint: 4, logTerm: 1 },
    { type: 'heartbeatResponse', ...envelope, term, context: '' },
  ]),
  ...entrySamples.slice(0, 6).map(
    (data): PeerMessage => ({
      type: 'append',
      ...envelope,
      index: 5,
      logTerm: 1,
      sum: trafficOf().ours.point(5)!.sum,
      commit: 6,
      entries: [{ index: 6, term: 1, type: 'normal', data }],
    }),
  ),
]
const frameOf = (message: PeerMessage) => peerFrame(FrameKind.raft, Buffer.concat(encodePeerMessage(message)))

/** What a member of three says to one that follows or stands for election: no word of it may end the other. */
export const memberMessages: Target = {
  name: 'member-messages',
  testRuns: 6_000,
  samples: async () => [
    ...messages.map(frameOf),
    ...messages.map((one, at) => Buffer.concat([one, ...messages.slice(0, at % 7)].map(frameOf))),
  ],
  feed(bytes) {
    const { raft, storage, traffic, reader } = trafficOf({ voters: [1, 2, 3], reads: true })
    if (bytes.length % 3 === 0) raft.campaign()
    const settle = (): void => {
      while (raft.hasReady()) {
        for (const message of raft.ready().messages) act(message)
      }
    }
    const act = (message: Message): void => {
      if (message.type === 'storageAppend') {
        if (message.hardState) storage.setHardState(message.hardState)
        storage.append(message.entries)
        message.responses.forEach(deliver)
      } else if (message.type === 'storageApply') {
        for (const entry of message.entries) {
          if (entry.type !== 'normal') raft.applyConfChange(decodeConfChange(entry))
          else if (entry.index > ownEnd && entry.data.length > 0) reader.take(entry)
        }
        message.responses.forEach(deliver)
      } else deliver(message)
    }
    const deliver = (message: Message): void => {
      if (message.to === raft.id) raft.step(message)
      else if (message.type === 'append') encodePeerMessage({ ...message, sum: 0 })
      else if (isPeerMessage(message)) encodePeerMessage(message)
    }
    const died = (run: () => void): void => {
      try {
        run()
      } catch (cause) {
        throw new Error(`the member died: ${(cause as Error).message}`, { cause })
      }
    }
    died(settle)
    new PeerFrameReader().read(bytes, (kind, body) => {
      if (kind !== FrameKind.raft) return
      traffic.receive(1, body)
      died(() => {
        settle()
        for (let ticks = 0; ticks < 3; ticks++) raft.tick()
        settle()
        raft.checkInvariants()
      })
    })
  },
  isExpected: (error) =>
    error instanceof Error && !(error instanceof TypeError) && !error.message.startsWith('the member died'),
}
