import type { ResultOf } from '@tranca/protocol'
import type { Checker, Complain, Step, Who } from './checker.ts'

/**
 * After the end of a session that did not say goodbye, its locks rest for as long as the session had asked for: its process
 * may still be writing.
 */
export class LockDelay implements Checker {
  readonly name = 'lock delay'
  readonly #complain: Complain
  readonly #delays = new Map<number, number>()
  /** In time of the ledger, by namespace and name. */
  readonly #restsUntil = new Map<string, number>()

  constructor(complain: Complain) {
    this.#complain = complain
  }

  happened(_who: Who, { index, log, ledger: { timeMs } }: Step): void {
    /** Of the command whose events these are. */
    let released: string[] = []
    for (const one of log) {
      if (one.kind === 'executed') {
        released = []
        if ('op' in one.command || one.result?.ok !== true) continue
        const { operation } = one.command
        if (operation.op === 'session.open')
          this.#delays.set((one.result.value as ResultOf<'session.open'>).session, operation.lockDelayMs)
      } else if (one.kind === 'event') {
        const { kind, namespace, name, session } = one.event
        const lock = `${namespace} ${name}`
        if (kind === 'lock.released') released.push(lock)
        else if (kind === 'session.expired' || kind === 'session.ended') {
          const untilMs = timeMs + (this.#delays.get(session) ?? 0)
          for (const each of released)
            this.#restsUntil.set(each, Math.max(untilMs, this.#restsUntil.get(each) ?? 0))
        } else if (kind === 'lock.granted') {
          const leftMs = (this.#restsUntil.get(lock) ?? 0) - timeMs
          if (leftMs > 0)
            this.#complain(`entry ${index}: ${name} is given to ${session}, and rests for ${leftMs} ms more`)
        }
      }
    }
  }
}
