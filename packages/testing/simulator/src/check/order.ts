import { checkHistory, explain } from '@tranca/history-checker'
import { operationsOf } from '@tranca/observe'
import type { Call, Ending } from '../history/calls.ts'
import type { Complain } from './checker.ts'

/** What all clients saw. */
interface Seen {
  readonly calls: readonly Call[]
  readonly endings: readonly Pick<Ending, 'session' | 'atMs'>[]
}

/**
 * There is one possible order for everything that clients saw (Herlihy and Wing 1990): locks, numbers and
 * permits. This check works from outside, without a look into any node.
 */
export class Order {
  readonly #complain: Complain
  /** Locks, sequences and semaphores that took too long to decide. */
  undecided: readonly string[] = []

  constructor(complain: Complain) {
    this.#complain = complain
  }

  /** After the run. */
  judge({ calls, endings }: Seen): void {
    // A session has its number when it was opened, which may be after the first call.
    const judged = checkHistory(
      operationsOf({
        calls: calls.map((call) => ({ ...call, session: call.session.id })),
        endings: endings.map(({ session, atMs }) => ({ session: session.id, atMs })),
      }),
    )
    if (judged.verdict === 'violation') this.#complain(judged.findings.map(explain).join('\n'))
    else if (judged.verdict === 'undecided') this.undecided = judged.objects
  }
}
