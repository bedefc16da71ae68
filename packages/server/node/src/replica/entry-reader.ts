import type { ClientCommand, Ledger, Result, Stamp } from '@tranca/ledger'
import {
  type DutyRequest,
  decodeOperation,
  duties,
  featureLevel,
  operations,
  type RequestOf,
} from '@tranca/protocol'
import { decodeConfChange, type Entry } from '@tranca/raft-ts'
import { NodeError } from '../errors.ts'
import { type BatchItem, decodeBatch } from './batch.ts'
import { commandOf } from './changes.ts'
import { openCall } from './opened-call.ts'

/** One decoded command of a Raft entry, in the form that the ledger executes. */
export type ReadCommand =
  | { readonly kind: 'client'; readonly command: ClientCommand }
  | { readonly kind: 'duty'; readonly command: DutyRequest }

/**
 * The decoded content of a Raft entry. To apply it, call `ledger.begin` with `stamp` (index, term and times), and then
 * execute the commands in order.
 */
export interface Steps {
  readonly stamp: Stamp
  readonly commands: readonly ReadCommand[]
}

/**
 * Decodes a Raft entry into the steps that the ledger executes. Running members, recovery and the audit all use this
 * one function. Returns undefined if the entry has no effect on the ledger, not even on its time.
 *
 * @throws an error that names the unreadable data
 */
export function stepsOf(entry: Entry, levelMax = featureLevel): Steps | undefined {
  const { index, term } = entry
  if (entry.type !== 'normal') {
    const command = commandOf(decodeConfChange(entry))
    return command && { stamp: { index, term, timeMs: 0, wallMs: 0 }, commands: [{ kind: 'duty', command }] }
  }
  if (entry.data.length === 0) return undefined
  const { timeMs, wallMs, items } = decodeBatch(entry.data, index)
  const commands = items.map((item) => readItem(item, index, levelMax))
  return { stamp: { index, term, timeMs, wallMs }, commands }
}

/**
 * Executes one command of a Raft entry on the ledger. Returns undefined if the request must wait and gets its result
 * later.
 */
export function execute(ledger: Ledger, { kind, command }: ReadCommand): Result | undefined {
  return kind === 'client' ? ledger.apply(command) : ledger.applyDuty(command)
}

/** Applies all commands of a stored Raft entry to the ledger. */
export function replay(ledger: Ledger, entry: Entry): void {
  const steps = stepsOf(entry)
  if (steps === undefined) return
  ledger.begin(steps.stamp)
  for (const command of steps.commands) execute(ledger, command)
}

/**
 * Decodes one command of a Raft entry.
 *
 * @throws an error that names the unreadable data
 */
function readItem(item: BatchItem, index: number, levelMax: number): ReadCommand {
  const decoded = decodeOperation(item.bytes)
  checkLevelSupported(levelUsed(decoded), index, levelMax)
  if (item.kind === 'duty' && decoded.kind === 'duty') {
    return { kind: 'duty', command: decoded.operation }
  }
  if (item.kind === 'client' && decoded.kind === 'command') {
    const { session, generation } = item
    const { id, acks, body, operation } = decoded
    if (operation.op === 'session.call') {
      return {
        kind: 'client',
        command: readCall({ session, generation, id, acks }, operation, index, levelMax),
      }
    }
    return { kind: 'client', command: { session, generation, id, acks, body, operation } }
  }
  throw new NodeError('ENTRY_UNREADABLE', `log entry ${index}: a ${decoded.kind} in the place of a command`)
}

function readCall(
  { session, generation, id, acks }: Pick<ClientCommand, 'session' | 'generation' | 'id' | 'acks'>,
  given: RequestOf<'session.call'>,
  index: number,
  levelMax: number,
): ClientCommand {
  const opened = openCall(given)
  if ('call' in opened) {
    const { body, operation, call } = opened
    checkLevelSupported(operations[operation.op].level, index, levelMax)
    return { session, generation, id, acks, body, operation, call }
  }
  // The nested command is invalid. First check whether it needs a higher feature level, because a newer version may
  // have written it.
  checkLevelSupported(levelUsed(decodeOperation(given.command)), index, levelMax)
  const { field, value, expected } = opened
  throw new NodeError('ENTRY_UNREADABLE', `log entry ${index}: ${field} is ${value}, expected ${expected}`)
}

/**
 * Checks that this software version supports the feature level that a log entry uses.
 *
 * @throws NodeError `OUTDATED` if `used` is above `levelMax`
 */
function checkLevelSupported(used: number, index: number, levelMax: number): void {
  if (used > levelMax) throw outdated(`log entry ${index}`, used, levelMax)
}

function levelUsed(decoded: ReturnType<typeof decodeOperation>): number {
  const { operation } = decoded
  if (operation.op === 'level.raised') return operation.level
  return (decoded.kind === 'duty' ? duties[decoded.operation.op] : operations[decoded.operation.op]).level
}

/**
 * Builds the error for a software version that is too old. The message names the required and the supported feature
 * level, and says what to do.
 */
function outdated(where: string, level: number, levelMax: number): NodeError {
  const words = `${where}: the cluster uses feature level ${level}, and this version knows levels up to ${levelMax}`
  return new NodeError('OUTDATED', `${words}. Start the version that ran here before, or a newer one`)
}

/**
 * Decodes each Raft entry when it arrives, so that an unreadable entry is never stored. The result is cached, keyed by
 * the entry's data buffer, until the entry is applied, so that no entry is decoded twice.
 */
export class EntryReader {
  readonly #read = new WeakMap<Uint8Array, Steps | undefined>()
  readonly #levelMax: number

  constructor(levelMax: number) {
    this.#levelMax = levelMax
  }

  /**
   * Decodes a received Raft entry and caches the result.
   *
   * @throws an error that names the unreadable data
   */
  check(entry: Entry): void {
    if (!this.#read.has(entry.data)) this.#read.set(entry.data, stepsOf(entry, this.#levelMax))
  }

  take(entry: Entry): Steps | undefined {
    if (!this.#read.has(entry.data)) return stepsOf(entry, this.#levelMax)
    const steps = this.#read.get(entry.data)
    // Drop the decoded entry from the weak cache explicitly, because the Raft log may keep the buffer that is its key
    // for a long time.
    this.#read.delete(entry.data)
    return steps
  }
}
