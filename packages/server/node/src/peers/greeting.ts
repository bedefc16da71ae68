import { readAddress, limits as wireLimits } from '@tranca/protocol'
import { Packr } from 'msgpackr'
import { z } from 'zod'
import { limits } from '../limits.ts'
import { english } from '../texts/reports.ts'

/** The encoder and decoder for messages between members, which are plain MessagePack. */
export const packr = new Packr({ useRecords: false, variableMapSize: true })

/** The version of the protocol between members. A member with another version is refused with an explanation. */
export const PEER_VERSION = 2

/**
 * The schema of an address in a member's greeting. A listen address such as `0.0.0.0` is valid too. The address at
 * which that member is reachable then comes from the ledger or from a successful connection.
 */
const address = z.string().refine((text) => typeof readAddress(text, { listen: true }) !== 'string')

const pointSchema = z.object({ index: z.int().min(0), term: z.int().min(0), sum: z.int().min(0) }).readonly()

const idsSchema = z.array(z.int().min(1)).max(limits.membersMax).readonly()

/**
 * The schema of the greeting: the handshake message in which a member describes itself to another member. The field
 * `standing` has these values:
 *
 * - `new`: the sender has an empty data directory and belongs to no cluster yet.
 * - `joining`: the sender has lost its data or never had any. It stores and acknowledges entries, but does not vote
 *   until it is promoted.
 * - `member`: the sender has its data.
 */
export const helloSchema = z.object({
  version: z.literal(PEER_VERSION),
  /** The highest feature level that the sender's software version supports. */
  level: z.int().min(1).default(1),
  /** The sender's software version, for display only. */
  software: z.string().max(64).default(''),
  cluster: z.string().max(64),
  /**
   * The id of the incarnation (the cluster's life between two restores) to which the sender's ledger belongs. Empty if
   * the sender has none yet.
   */
  incarnation: z.string().max(100),
  id: z.int().min(1).max(wireLimits.memberIdMax),
  name: z.string().max(64),
  peer: address,
  client: address,
  standing: z.enum(['new', 'joining', 'member']),
  /** The number of times that the sending member has started, including the current start. */
  starts: z.int().min(0),
  /**
   * The generation of the sender's machine, from its configuration. It grows each time that a new machine replaces the
   * member's old one. Absent means 0.
   */
  generation: z.int().min(0).max(1_000_000).optional(),
  /** The id of the sender's process run: a random value for each start of the process. */
  run: z.string().max(64),
  /** The index of the last durable entry in the sender's Raft log. */
  lastIndex: z.int().min(0),
  lastTerm: z.int().min(0),
  /** The newest Raft term that the sender has seen. */
  term: z.int().min(0).max(limits.termMax),
  /** The highest committed log index that any member has had, according to the sender's records of the members. */
  remembers: z.int().min(0),
  /** The random id of the sender's data directory. A directory that was wiped and created again has a new id. */
  directory: z.string().max(64),
  /**
   * When and why the sender last began to join the cluster without a vote. `at` is the sender's start count (how often
   * its process had started) at that time. `as` is the reason: a new member, a repaired directory, or less data than
   * other members have recorded for it.
   */
  joined: z.object({ at: z.int().min(0), as: z.enum(['new', 'repaired', 'less']) }),
  /** True once the starting sender has decided how it takes part in the cluster, that is, with or without a vote. */
  takesPart: z.boolean(),
  /**
   * The last entry and the last known committed entry of the sender's Raft log. Each has the running checksum of the
   * log up to that entry.
   */
  log: z.object({ last: pointSchema, committed: pointSchema }),
  /**
   * The ids of the members whose logs have diverged from the sender's log. The next field, `doubts`, lists the members
   * that take part with less data than they once had.
   */
  forks: idsSchema,
  doubts: idsSchema,
  /**
   * A hash of the list of members in the sender's configuration. All members that found a new cluster must have the
   * same list.
   */
  founders: z.string().max(64),
  /**
   * The feature level of the first rows that the sender would build for a new cluster. All founders must have the same.
   * Release 0.6.0 builds rows of level 1, and does not send this field.
   */
  foundingLevel: z.int().min(1).optional(),
  /**
   * The virtual IP address that ERP servers use, with its prefix length. Empty if the sender's configuration has none.
   */
  virtualAddress: z.string().max(64).default(''),
  /**
   * The sender's current wall-clock time, and the wall-clock time in the last entry of its log. A cluster that was
   * restored from a backup uses both to detect whether the old cluster has served clients since the restore.
   * Members of early releases do not send it. They are refused, but only after their greeting has been read.
   */
  wall: z.object({ nowMs: z.int(), writtenMs: z.int() }).optional(),
  /**
   * The time at which the old cluster, from before a restore, last served clients. The old cluster may have issued
   * duplicate numbers, so the restored cluster suspends its sequences. Absent once it has done so.
   */
  oldServedMs: z.int().min(0).max(8.64e15).optional(),
  /** The position in the cluster's history that the sender's ledger has reached. Absent until a leader has begun to sign marks. */
  position: z
    .object({
      incarnation: z.int().min(0),
      epoch: z.int().min(0),
      term: z.int().min(0),
      nonce: z.string().max(64),
      index: z.int().min(0),
    })
    .optional(),
  /**
   * The time without a message from the sender, as leader, after which followers may probe its machine with TCP
   * connects. Absent if the sender allows no probes.
   */
  probeAfterMs: z.int().min(1).optional(),
  /** The maximum size of the old generation of the sender's V8 heap. Absent in a simulation. */
  heapBytes: z.int().min(1).optional(),
  /** True if the sender is empty, but must not found a cluster. The other founders then found none either. */
  refusesFounding: z.boolean().optional(),
  /**
   * The list of voters as of the last entry that the sender has applied. Absent if the sender belongs to no cluster
   * yet.
   */
  electorate: z
    .object({ index: z.int().min(0), voters: z.array(z.int().min(1)).max(limits.membersMax).readonly() })
    .optional(),
})

export type Hello = z.infer<typeof helloSchema>

const pointVerdict = z.enum(['same', 'other', 'beyond', 'cut'])

const memorySchema = z.object({
  starts: z.int().min(0),
  /**
   * The id of the last known process run (one start of a member) of the member that sent the handshake. Empty if it is
   * unknown.
   */
  run: z.string().max(64),
  /**
   * The log index up to which the member that sent the handshake has acknowledged all entries, according to the
   * responder's record. These entries are committed.
   */
  lastIndex: z.int().min(0),
  /**
   * The member's start count (how often its process had started) at its last committed promotion to voter. 0 if the
   * member was never promoted.
   */
  promoted: z.int().min(0),
  /**
   * The member id and data directory id of each founder of the cluster, in the response to a handshake. The list is
   * empty unless both the responder and the requester, with its current data directory, are founders.
   */
  founders: z.array(z.tuple([z.int().min(1), z.string().max(64)])).max(limits.membersMax),
})

/**
 * The record that a member keeps of another member's starts and log, as sent in the response to that member's
 * handshake. The receiver compares the record with its own state to detect that it has lost data
 * (docs/internals/members.md, "What is on disk").
 */
export type Memory = z.infer<typeof memorySchema>

/**
 * The schema of the query that only asks which process listens at an address. The query changes no state at the
 * receiver.
 */
const askSchema = helloSchema.pick({ version: true, cluster: true, id: true })

export type Ask = z.infer<typeof askSchema>

const acceptedSchema = z.object({
  memory: memorySchema,
  /**
   * The comparison of the caller's Raft log with the responder's log, in the response to a handshake. `asked` repeats
   * the position of the caller's last entry. `last` is the result for that entry, and `committed` is the result for the
   * caller's last committed entry.
   */
  log: z.object({ asked: pointSchema, last: pointVerdict, committed: pointVerdict }),
})

export type Accepted = z.infer<typeof acceptedSchema>

/**
 * The schema of the refusal of a member's greeting (handshake). The codes are:
 *
 * - `anotherRun`: another process already runs as this member, and responds.
 * - `removed`: the member was removed from the cluster and can never return.
 * - `outdated`: the member's version lacks features that the cluster already uses.
 * - `otherIncarnation`: one side has the state from before a restore of the cluster, and the other from after it.
 * - `unproved`: it is not yet known which process is this member, so the sender should retry. A member of a release
 *   that cannot work with this one gets this code too, because `outdated` would make it exit.
 * - `distrusted`: the member sent impossible data, and is accepted again after a delay.
 * - `otherAddress`: the member's configuration has another virtual IP address.
 */
const refusedSchema = z.object({
  code: z.enum([
    'anotherRun',
    'removed',
    'outdated',
    'otherIncarnation',
    'unproved',
    'distrusted',
    'otherAddress',
  ]),
  words: z.string().max(1_000),
})

export type Refused = z.infer<typeof refusedSchema>

/**
 * The response to a greeting (handshake): the identity of the other member, and what it remembers about the local
 * member.
 */
export interface Welcome {
  readonly self: Hello
  readonly memory: Memory
}

/** The response to a greeting (handshake), including the comparison of the two members' Raft logs. */
export type WholeWelcome = Welcome & Accepted

export function encodeGreeting(greeting: Hello | Ask | Accepted | Refused): Buffer {
  return packr.pack(greeting)
}

/**
 * Encodes the response to a greeting (handshake) of another protocol version. The response has only the version number,
 * so that a member of any version can read why it was not accepted.
 */
export function encodeVersion(): Buffer {
  return packr.pack({ version: PEER_VERSION })
}

/** The error for a member that uses another version of the protocol between members. */
export class OtherVersionError extends RangeError {
  constructor(version: unknown) {
    super(english('otherVersion', { version: String(version), own: PEER_VERSION }))
  }
}

/**
 * Decodes the greeting (handshake message) of another member.
 *
 * @throws if the bytes are not a valid greeting of this protocol version
 */
export function decodeHello(bytes: Uint8Array): Hello {
  return helloSchema.parse(ofThisVersion(unpack(bytes)))
}

export function decodeAsk(bytes: Uint8Array): Ask {
  return askSchema.parse(ofThisVersion(unpack(bytes)))
}

export function decodeAccepted(bytes: Uint8Array): Accepted {
  return acceptedSchema.parse(unpack(bytes))
}

export function decodeRefused(bytes: Uint8Array): Refused {
  return refusedSchema.parse(unpack(bytes))
}

function ofThisVersion(greeting: unknown): unknown {
  const { version } = (greeting ?? {}) as { readonly version?: unknown }
  if (Number.isSafeInteger(version) && version !== PEER_VERSION) throw new OtherVersionError(version)
  return greeting
}

/**
 * Decodes MessagePack, and converts every failure to a RangeError. Malicious bytes can make msgpackr throw any error,
 * even a TypeError.
 */
export function unpack(bytes: Uint8Array): unknown {
  try {
    return packr.unpack(bytes)
  } catch (cause) {
    throw new RangeError(`a greeting of ${bytes.length} bytes cannot be read`, { cause })
  }
}
