import { createHmac, timingSafeEqual } from 'node:crypto'
import type { OtherHistory, Position } from '@tranca/ledger'

/**
 * A mark: a position in the Raft log, which the leader signs and gives to its clients. A client presents the mark again
 * later, so that a cluster that has lost data can detect the loss.
 */
export interface Mark extends Position, OtherHistory {
  /** The running checksum of the Raft log at `index`. Undefined if the leader did not have that checksum. */
  readonly sum: number | undefined
}

// The binary format of a mark (a signed position in the Raft log, which clients keep so that lost data can be
// detected):
// `incarnation epoch term index wallMs sum nonce [0 (stopMs startMs)...] signature`
// The first six numbers are float64, and an unknown `sum` is NaN. The optional pairs are the periods in which the
// cluster was stopped. Only members parse a mark, so clients never depend on this format.

const NUMBERS_SIZE = 6 * 8
const SIGNATURE_SIZE = 12
const TIME_SIZE = 6
/**
 * The maximum number of the cluster's interruptions (such as restarts) in a mark (the signed record of how far the
 * cluster has come). Clients accept a mark of at most 256 bytes.
 */
const INTERRUPTIONS_MAX = 12

export function signMark(mark: Mark, key: string): Buffer {
  const { incarnation, epoch, term, index, wallMs, sum = Number.NaN, nonce } = mark
  const interruptions = mark.interruptions.slice(-INTERRUPTIONS_MAX)
  const text = interruptions.length === 0 ? nonce : `${nonce}\0`
  const size = NUMBERS_SIZE + Buffer.byteLength(text) + 2 * TIME_SIZE * interruptions.length
  const bytes = Buffer.allocUnsafe(size + SIGNATURE_SIZE)
  let offset = 0
  for (const value of [incarnation, epoch, term, index, wallMs, sum])
    offset = bytes.writeDoubleBE(value, offset)
  offset += bytes.write(text, offset)
  for (const { stopMs, startMs } of interruptions) {
    offset = bytes.writeUIntBE(stopMs, offset, TIME_SIZE)
    offset = bytes.writeUIntBE(startMs, offset, TIME_SIZE)
  }
  signatureOf(bytes.subarray(0, size), key).copy(bytes, size)
  return bytes
}

/**
 * Verifies and decodes a mark (the signed record of how far the cluster has come). Returns undefined if the bytes were
 * not signed with this key.
 */
export function readMark(given: Uint8Array, key: string): Mark | undefined {
  const size = given.length - SIGNATURE_SIZE
  if (size < NUMBERS_SIZE) return undefined
  const bytes = Buffer.from(given.buffer, given.byteOffset, size)
  if (!timingSafeEqual(signatureOf(bytes, key), given.subarray(size))) return undefined
  const number = (at: number) => bytes.readDoubleBE(8 * at)
  const zeroAt = bytes.indexOf(0, NUMBERS_SIZE)
  const nonceEnd = zeroAt < 0 ? size : zeroAt
  const interruptions = []
  for (let at = nonceEnd + 1; at + 2 * TIME_SIZE <= size; at += 2 * TIME_SIZE)
    interruptions.push({
      stopMs: bytes.readUIntBE(at, TIME_SIZE),
      startMs: bytes.readUIntBE(at + TIME_SIZE, TIME_SIZE),
    })
  return {
    incarnation: number(0),
    epoch: number(1),
    term: number(2),
    index: number(3),
    wallMs: number(4),
    sum: Number.isNaN(number(5)) ? undefined : number(5),
    nonce: bytes.toString('utf8', NUMBERS_SIZE, nonceEnd),
    interruptions,
  }
}

function signatureOf(bytes: Uint8Array, key: string): Buffer {
  return createHmac('sha256', key).update(bytes).digest().subarray(0, SIGNATURE_SIZE)
}
