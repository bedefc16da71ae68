import { readAddress, limits as wireLimits } from '@tranca/protocol'
import { Packr } from 'msgpackr'
import { z } from 'zod'
import { limits } from '../limits.ts'
import { english } from '../texts/reports.ts'

/** Messages between members are plain MessagePack. */
export const packr = new Packr({ useRecords: false, variableMapSize: true })

/** Version of the protocol between members. Another version is refused with an explanation. */
export const PEER_VERSION = 2

/** It may be one to listen at: then the ledger, or a dial, says where the member is reached. */
const address = z.string().refine((text) => typeof readAddress(text, { listen: true }) !== 'string')

const pointSchema = z.object({ index: z.int().min(0), term: z.int().min(0), sum: z.int().min(0) }).readonly()

const idsSchema = z.array(z.int().min(1)).max(limits.membersMax).readonly()

/**
 * What a node says of itself when it meets another member.
 * `standing`: `new` has an empty directory and belongs to nothing yet; `joining` has lost what it
 * had, or was never there: it stores and acknowledges, but gives no vote until it is promoted;
 * `member` has its data.
 */
export const helloSchema = z.object({
  version: z.literal(PEER_VERSION),
  /** What its version can do: the feature level that it knows. */
  level: z.int().min(1).default(1),
  /** Version of its software, for people. */
  software: z.string().max(64).default(''),
  cluster: z.string().max(64),
  /** Which life of the cluster its state is of (the ledger's `incarnation`); empty if it has none yet. */
  incarnation: z.string().max(100),
  id: z.int().min(1).max(wireLimits.memberIdMax),
  name: z.string().max(64),
  peer: address,
  client: address,
  standing: z.enum(['new', 'joining', 'member']),
  /** How often this node has started, this time included. */
  starts: z.int().min(0),
  /** Of its machine, as its configuration says; absent: 0. */
  generation: z.int().min(0).max(1_000_000).optional(),
  /** Random for each start of the process. */
  run: z.string().max(64),
  /** The last durable entry of its log. */
  lastIndex: z.int().min(0),
  lastTerm: z.int().min(0),
  /** The last term that it has seen. */
  term: z.int().min(0).max(limits.termMax),
  /** The furthest committed entry that it knows some member had. */
  remembers: z.int().min(0),
  /** Random for each directory that is made: one that was wiped is another one. */
  directory: z.string().max(64),
  /** Since which of its starts it joins, or did so last, and why. */
  joined: z.object({ at: z.int().min(0), as: z.enum(['new', 'repaired', 'less']) }),
  /** It is decided how it takes part. */
  takesPart: z.boolean(),
  /** Its log's end, and as far as it knows entries to be committed: with the running checksum of all before. */
  log: z.object({ last: pointSchema, committed: pointSchema }),
  /** Members whose logs are another history than its own; and those that take part with less than they had. */
  forks: idsSchema,
  doubts: idsSchema,
  /** Digest of the members that the configuration names: founders must agree on them. */
  founders: z.string().max(64),
  /** That ERP servers know, with its prefix; empty: its configuration names none. */
  virtualAddress: z.string().max(64).default(''),
  /**
   * Its wall clock now, and the one in the last entry of its log: a later incarnation sees from them whether it has served
   * since the restore. Absent in greetings of feature level 3 and below.
   */
  wall: z.object({ nowMs: z.int(), writtenMs: z.int() }).optional(),
  /** When an earlier incarnation served last; absent once the cluster has held its sequences for that. */
  oldServedMs: z.int().min(0).max(8.64e15).optional(),
  /** How far its ledger has come. Absent below feature level 6. */
  position: z
    .object({
      incarnation: z.int().min(0),
      epoch: z.int().min(0),
      term: z.int().min(0),
      nonce: z.string().max(64),
      index: z.int().min(0),
    })
    .optional(),
  /** See `probeAfterMs`. Absent also in greetings of versions that know no probes. */
  probeAfterMs: z.int().min(1).optional(),
  /** The size to which the old generation of its heap may grow. Absent in greetings of feature level 6 and below. */
  heapBytes: z.int().min(1).optional(),
  /** The voters as of the last entry that it has applied; absent if it belongs to nothing. */
  electorate: z
    .object({ index: z.int().min(0), voters: z.array(z.int().min(1)).max(limits.membersMax).readonly() })
    .optional(),
})

export type Hello = z.infer<typeof helloSchema>

const pointVerdict = z.enum(['same', 'other', 'beyond', 'cut'])

const memorySchema = z.object({
  starts: z.int().min(0),
  /** Empty where it is not known. */
  run: z.string().max(64),
  /** The node had acknowledged all entries up to here, and they are committed. */
  lastIndex: z.int().min(0),
  /** Which of its starts was made a voter last, as far as that is committed; 0: none. */
  promoted: z.int().min(0),
  /**
   * The one that remembers founded the cluster together with this very directory of the node: the directories of all
   * founders, by number. Else empty.
   */
  founders: z.array(z.tuple([z.int().min(1), z.string().max(64)])).max(limits.membersMax),
})

/** The memory of the other member about the node that greets it (docs/internals/members.md, "What is on disk"). */
export type Memory = z.infer<typeof memorySchema>

/** Asks who answers, and nothing else: what a node says here changes nothing at the other end. */
const askSchema = helloSchema.pick({ version: true, cluster: true, id: true })

export type Ask = z.infer<typeof askSchema>

const acceptedSchema = z.object({
  memory: memorySchema,
  /** How the log of the node that greets stands to that of the one that answers: its end `asked`, what is committed. */
  log: z.object({ asked: pointSchema, last: pointVerdict, committed: pointVerdict }),
})

export type Accepted = z.infer<typeof acceptedSchema>

/**
 * Why a greeting changes nothing.
 * `anotherRun`: another process is this member, and answers; `removed`: this member left the cluster and will never be
 * in it again; `outdated`: its version cannot do what the cluster uses already; `otherIncarnation`: the cluster was restored between the states of the two; `unproved`: not yet known
 * which process is this member, so try again; `distrusted`: it sent what cannot be true, and is let in again after a pause;
 * `otherAddress`: its configuration names another virtual address.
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

/** The answer to a greeting: the identity of the other member, and its memory of this node. */
export interface Welcome {
  readonly self: Hello
  readonly memory: Memory
}

/** The same, with the comparison of the two logs. */
export type WholeWelcome = Welcome & Accepted

export function encodeGreeting(greeting: Hello | Ask | Accepted | Refused): Buffer {
  return packr.pack(greeting)
}

/** The answer to a greeting of another version: a reader of any version finds out why it got nothing else. */
export function encodeVersion(): Buffer {
  return packr.pack({ version: PEER_VERSION })
}

/** The other member speaks another version of the protocol between members. */
export class OtherVersionError extends RangeError {
  constructor(version: unknown) {
    super(english('otherVersion', { version: String(version), own: PEER_VERSION }))
  }
}

/** @throws on anything that is not a hello of this version */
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

/** Hostile bytes may make msgpackr throw any error, also a TypeError. */
export function unpack(bytes: Uint8Array): unknown {
  try {
    return packr.unpack(bytes)
  } catch (cause) {
    throw new RangeError(`a greeting of ${bytes.length} bytes cannot be read`, { cause })
  }
}
