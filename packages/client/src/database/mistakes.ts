import { TrancaError } from '../errors.ts'
import { enclosing } from '../locks/enclosing.ts'
import type { Lock } from '../locks/lock.ts'
import { mistakeTexts } from './mistake-texts.ts'
import { has } from './shape.ts'
import { messageOf } from './sql.ts'

// This file builds the errors for the mistakes that would lose a number, or put it on two documents. Each error says
// how to fix the mistake.

/** Builds one of the errors from `mistakeTexts`, which the client libraries of all languages share. */
export function mistake(
  name: keyof typeof mistakeTexts,
  detail = '',
  options?: ConstructorParameters<typeof TrancaError>[2],
): TrancaError {
  const { code, text } = mistakeTexts[name]
  return new TrancaError(code, text.split('{}').join(detail), options)
}

export function notInTransaction(): TrancaError {
  return mistake('notInTransaction')
}

export function poolAsConnection(): TrancaError {
  const problem = 'query: its statements run on different connections, as those of a pool do'
  return new TrancaError(
    'notInTransaction',
    `${problem}: pass the pool to session.numbers, and call transaction(work)`,
  )
}

/**
 * Checks that an argument is a sequence object, as returned by `owner.sequence(name)`.
 *
 * @throws TrancaError `invalid` if it is not
 */
export function mustBeSequence(given: unknown): void {
  if (has(given, 'reserve')) return
  const calls = 'draw(sequence) or numbers.draw(transaction, sequence)'
  throw new TrancaError(
    'invalid',
    `sequence: ${typeof given}: expected a name or the result of owner.sequence(name), in ${calls}`,
  )
}

export function tableMissing(cause: unknown): TrancaError {
  const problem = 'the connection of the draw finds no table tranca_numbers'
  const cure =
    'if a migration tool has dropped it, exclude it there, and restart the programs, which create it again'
  return new TrancaError('database', `${problem}: ${cure}`, { cause })
}

/** Throws if the work of one of these locks is still running, although another call may have got the lock. */
export function throwIfLockLost(locks: readonly Lock[] = enclosing().locks): void {
  const lost = locks.find(({ names, isOpen, isHeld }) => names.length > 0 && isOpen && !isHeld)
  if (lost === undefined) return
  const [name] = lost.names
  const detail = { name, reason: lost.lossReason ?? 'unknown' }
  throw mistake('lockLost', name, { detail, cause: lost.signal.reason })
}

export function nestedTransaction(): TrancaError {
  return mistake('nestedTransaction')
}

export function transactionEnded(what: string): TrancaError {
  return mistake('transactionEnded', what)
}

export function workEndedEarly(what: string): TrancaError {
  const problem = 'the work returned before this call had ended, so its transaction was rolled back'
  return new TrancaError('invalid', `${what}: ${problem}: expected await for each draw and statement`)
}

export function sharedConnection(who: 'settler' | 'transaction'): TrancaError {
  const problem = 'two transactions use one connection at the same time: give each one its own'
  return who === 'settler' ? mistake('sharedConnection') : new TrancaError('sharedConnection', problem)
}

/** Builds the error for a transaction that the database has refused to continue, so that nothing was committed. */
export function transactionFailed(cause: unknown): TrancaError {
  return mistake('transactionFailed', messageOf(cause), { cause })
}

export function transactionLost(cause?: unknown): TrancaError {
  return mistake('transactionLost', '', { cause })
}

export function wrongDatabase(part: string, found: string, expected: readonly string[]): TrancaError {
  const problem = `this connection has the ${part} ${JSON.stringify(found)}, and the numbers belong to ${quoted(expected)}`
  return mistake('wrongDatabase', problem, { detail: { part, found } })
}

export function databaseCopied(part: string, found: string, expected: readonly string[]): TrancaError {
  const places = `the ${part} ${quoted(expected)}, and is in ${JSON.stringify(found)} now`
  return mistake('databaseCopied', places, { detail: { part, found } })
}

/**
 * Builds the error for a copied database whose original is still in use. It covers a physical copy, which reports the
 * same server, catalog and schema as the original.
 */
export function originalInUse(database: number): TrancaError {
  return mistake('originalInUse', String(database), { detail: { part: 'mark', found: String(database) } })
}

function quoted(texts: readonly string[]): string {
  return texts.map((text) => JSON.stringify(text)).join(' or ')
}
