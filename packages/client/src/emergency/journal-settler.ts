import { statSync } from 'node:fs'
import type { Session } from '../session.ts'
import type { FallbackNumbers } from './fallback-numbers.ts'
import type { Mention } from './fallback-reports.ts'
import { type Given, Journal, markSettled, readLines, unsettledJournals } from './journal.ts'
import { settleUse } from './use.ts'

export interface JournalParts {
  readonly folder: string
  readonly client: string
  readonly namespace: string
  readonly numbers: FallbackNumbers
  readonly wallMs: () => number
  readonly onError: (error: unknown) => void
}

/** A journal as it was read. */
interface Read {
  readonly file: string
  readonly size: number | undefined
  readonly mentions: readonly Mention[]
  /** It has numbers of another namespace, which only a program of that namespace can settle. */
  readonly isForeign: boolean
}

/** Writes the journal of this process, and settles all journals of its folder, also those of processes that crashed. */
export class JournalSettler {
  readonly #parts: JournalParts
  readonly #journal: Journal
  /** Something was written or has failed since the last settlement. */
  #isDue = false
  /** When this process stopped granting licenses. */
  #endMs = 0
  /** Settlements run one after the other. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(parts: JournalParts) {
    this.#parts = parts
    this.#journal = new Journal(
      parts.folder,
      `${parts.client}-${parts.namespace.slice(0, 64)}-${process.pid}`,
    )
  }

  write(owner: string, given: Given): void {
    this.#journal.write({ at: new Date(this.#parts.wallMs()).toISOString(), owner, ...given })
    this.#isDue = true
  }

  /**
   * Before this process draws from the cluster again.
   *
   * @param mustEnd the fallback is ended even if this machine has no journal
   */
  takeOver(session: Session, mustEnd: boolean): Promise<void> {
    this.#endMs = this.#parts.wallMs()
    return this.#enqueue(session, mustEnd)
  }

  /** Settles what came late, and tries again what failed. */
  async maintain(session: Session): Promise<void> {
    if (this.#isDue) await this.#enqueue(session, false)
  }

  #enqueue(session: Session, mustEnd: boolean): Promise<void> {
    const done = this.#last.then(() => this.#settle(session, mustEnd))
    this.#last = done.catch(() => {
      this.#isDue = true
    })
    return done
  }

  async #settle(session: Session, mustEnd: boolean): Promise<void> {
    const { folder, numbers, wallMs } = this.#parts
    this.#isDue = false
    // The fallback ends first, so that no number comes after the journals were read.
    const ended = mustEnd || unsettledJournals(folder).length > 0 ? await numbers.end() : []
    const journals = unsettledJournals(folder).flatMap((file) => this.#read(file))
    await numbers.settle(session, [...journals.flatMap(({ mentions }) => mentions), ...ended])
    this.#isDue ||= !numbers.isSettled
    for (const { file, size, mentions, isForeign } of journals) {
      if (isForeign || (mentions.length > 0 && !numbers.isSettled)) continue
      try {
        await settleUse(session, file, file === this.#journal.path ? this.#endMs : undefined)
        // A process that is still in its emergency may have added a number.
        if (sizeOf(file) === size) markSettled(file, wallMs())
        else this.#isDue = true
      } catch (error) {
        this.#fail(error)
      }
    }
  }

  #read(file: string): Read[] {
    const mentions: Mention[] = []
    let isForeign = false
    try {
      const size = sizeOf(file)
      for (const line of readLines(file)) {
        if (line.what !== 'number' && line.what !== 'rolledBack') continue
        const { what, number, spec, namespace = this.#parts.namespace } = line
        const atMs = Date.parse(line.at) || this.#parts.wallMs()
        if (namespace === this.#parts.namespace) mentions.push({ number, what, atMs, spec })
        else isForeign = true
      }
      return [{ file, size, mentions, isForeign }]
    } catch (error) {
      // The end of the fallback has covered its numbers.
      this.#fail(error)
      return []
    }
  }

  #fail(error: unknown): void {
    this.#isDue = true
    this.#parts.onError(error)
  }
}

function sizeOf(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.size
}
