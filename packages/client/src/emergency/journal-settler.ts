import { statSync } from 'node:fs'
import type { Session } from '../session/session.ts'
import { Journal, type JournalEvent, markSettled, readLines, unsettledJournals } from './journal.ts'
import type { JournalNumbers } from './journal-numbers.ts'
import type { NumberRecord } from './journal-reports.ts'
import { settleUse } from './use.ts'

export interface JournalParts {
  readonly folder: string
  readonly client: string
  readonly namespace: string
  readonly numbers: JournalNumbers
  readonly wallMs: () => number
  readonly onError: (error: unknown) => void
}

/** The number records that were read from one emergency journal file, and the size of the file at that time. */
interface JournalContents {
  readonly file: string
  readonly size: number | undefined
  readonly mentions: readonly NumberRecord[]
  /**
   * True if the journal file has numbers of another namespace. Only a program of that namespace can report those
   * numbers to the cluster.
   */
  readonly isForeign: boolean
}

/**
 * Writes this process's journal, the file that records what was granted without the cluster. Reports all journals in
 * the same folder to the cluster, including the journals of processes that crashed.
 */
export class JournalSettler {
  readonly #parts: JournalParts
  readonly #journal: Journal
  /**
   * True if the journals must be reported to the cluster again, because a line was written or a step has failed since
   * the last report.
   */
  #isDue = false
  /** The wall-clock time at which the cluster came back, and this process stopped granting licenses locally. */
  #endMs = 0
  /**
   * The promise of the latest run that reports the journals to the cluster. The next run waits for it, so that runs
   * never overlap.
   */
  #lastSettlement: Promise<unknown> = Promise.resolve()

  constructor(parts: JournalParts) {
    this.#parts = parts
    this.#journal = new Journal(
      parts.folder,
      `${parts.client}-${parts.namespace.slice(0, 64)}-${process.pid}`,
    )
  }

  write(owner: string, given: JournalEvent): void {
    this.#journal.write({ at: new Date(this.#parts.wallMs()).toISOString(), owner, ...given })
    this.#isDue = true
  }

  /**
   * Reports the emergency journals to the cluster. Call it after an outage, before this process draws numbers from the
   * cluster again.
   */
  takeOver(session: Session): Promise<void> {
    this.#endMs = this.#parts.wallMs()
    return this.#enqueue(session)
  }

  /**
   * Reports the emergency journals to the cluster again if a line was written after the last report, or if that report
   * failed.
   */
  async maintain(session: Session): Promise<void> {
    if (this.#isDue) await this.#enqueue(session)
  }

  #enqueue(session: Session): Promise<void> {
    const done = this.#lastSettlement.then(() => this.#settle(session))
    this.#lastSettlement = done.catch(() => {
      this.#isDue = true
    })
    return done
  }

  async #settle(session: Session): Promise<void> {
    const { folder, numbers, wallMs } = this.#parts
    this.#isDue = false
    const journals = unsettledJournals(folder).flatMap((file) => this.#read(file))
    await numbers.settle(
      session,
      journals.flatMap(({ mentions }) => mentions),
    )
    this.#isDue ||= !numbers.isSettled
    for (const { file, size, mentions, isForeign } of journals) {
      if (isForeign || (mentions.length > 0 && !numbers.isSettled)) continue
      try {
        await settleUse(session, file, file === this.#journal.path ? this.#endMs : undefined)
        // Mark the journal as reported only if its size has not changed. A process that is still in emergency mode may
        // have appended a number meanwhile.
        if (sizeOf(file) === size) markSettled(file, wallMs())
        else this.#isDue = true
      } catch (error) {
        this.#fail(error)
      }
    }
  }

  #read(file: string): JournalContents[] {
    const mentions: NumberRecord[] = []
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
      // Report the unreadable journal as an error, and continue without it. It is read again in the next round.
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
