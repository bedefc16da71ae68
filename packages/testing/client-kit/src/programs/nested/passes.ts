import { type Work, withLenders } from './work.ts'

// This file judges how often a waiting request is passed by later calls. The cluster lets a call pass only to end a cycle,
// and a call is in a cycle only through a lock inside which it has begun. So two limits hold:
//
// - A call passes only from inside a lock that another call waits for. Independent requests never pass.
// - The lock of such a call can let the next one pass. Such a series has at most `seriesMax` hints, or as many as there
//   are open locks around its last call.
//
// Each lock that another call waits for can begin a series, and the number of these locks is not limited here.

const seriesMax = 4

/** Returns a complaint if a request of a program that has ended was passed more often than the limits allow. */
export function judgePasses(works: readonly Work[]): string | undefined {
  // A request that was refused or canceled may have left its queue before the kit heard of it.
  const granted = works.filter(({ isGranted }) => isGranted)
  const series = new Map<Work, number>()
  for (const work of granted) {
    if (!granted.some((waiter) => hasPassed(work, waiter))) continue
    const lengths = wantedLocksAround(work, works).map(
      (lock) => (series.get(lock) ?? 0) + (withLenders(work.proofs).includes(lock) ? 0 : 1),
    )
    series.set(work, Math.min(...lengths))
  }
  for (const waiter of granted) {
    const passers = granted.filter((work) => hasPassed(work, waiter))
    const wrong = passers.find(
      (work) => series.get(work)! > Math.max(seriesMax, withLenders(work.around).length),
    )
    if (wrong === undefined) continue
    const length = series.get(wrong)!
    const reason = Number.isFinite(length)
      ? `is number ${length} in a series of hints`
      : 'began inside no lock that a call waited for'
    return `${waiter.name} was passed by ${passers.map(({ name }) => name).join(', ')}, and ${wrong.name} ${reason}`
  }
  return undefined
}

function hasPassed(work: Work, waiter: Work): boolean {
  if (work.asked < waiter.asked || work.answered > waiter.answered) return false
  const wasQueued = (name: string) => (waiter.queued.get(name) ?? Number.POSITIVE_INFINITY) < work.asked
  return work.conflicts(waiter).some((name) => wasQueued(name) && work.holderOf(name) === work)
}

/** Returns the locks inside which `work` has begun, and that a call has waited for while `work` waited. */
function wantedLocksAround(work: Work, works: readonly Work[]): Work[] {
  const waiting = works.filter((other) => other.asked < work.answered && other.mayWaitAfter(work.asked))
  return withLenders(work.around).filter((lock) => waiting.some((other) => other.conflicts(lock).length > 0))
}
