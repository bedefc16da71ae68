import type { Work } from './work.ts'

/**
 * Finds works that overlap on a name. Each name has a counter, which a work reads at its start and writes at its end. If
 * two works overlap, the one that ends last finds that the counter has changed.
 */
export class Counters {
  /** The works that have written each counter. Their number is its value. */
  readonly #writers = new Map<string, Work[]>()

  /** Reads the counters of a work. Returns the function that writes them, which returns a complaint if an update is lost. */
  read(work: Work): () => string | undefined {
    const counters = work.names.map((name) => {
      const writers = this.#writers.getOrInsert(name, [])
      return { name, writers, value: writers.length }
    })
    return () => {
      for (const { name, writers, value } of counters) {
        const rival = writers.slice(value).find((other) => !mayOverlap(work, other, name))
        if (rival !== undefined)
          return `${rival.name} has written the counter of ${name} during the work of ${work.name}`
        writers.push(work)
      }
      return undefined
    }
  }
}

function mayOverlap(one: Work, other: Work, name: string): boolean {
  const hasProof = one.holderOf(name) === other.holderOf(name)
  return hasProof || !one.conflicts(other).includes(name) || one.isLost || other.isLost
}
