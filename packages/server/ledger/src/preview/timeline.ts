import type { Steps } from './types.ts'

type Dated<T> = T & { readonly fromMs: number; untilMs?: number }

/**
 * The findings of a license preview over successive points in time. A finding that lasts through several of them is
 * listed once, with its start and end.
 */
export class Timeline<T extends object> {
  readonly all: Dated<T>[] = []
  readonly #keyOf: (finding: T) => string
  #open = new Map<string, Dated<T>>()

  constructor(keyOf: (finding: T) => string) {
    this.#keyOf = keyOf
  }

  /**
   * Adds the findings of the next point in time, and sets the end of earlier findings that no longer occur.
   *
   * @param isGap true if no license key is valid at this time. That hides the earlier findings, but does not end them.
   */
  *add(fromMs: number, findings: Iterable<T>, isGap: boolean): Steps {
    const open = new Map<string, Dated<T>>(isGap ? this.#open : [])
    for (const finding of findings) {
      const key = this.#keyOf(finding)
      let dated = this.#open.get(key) ?? open.get(key)
      if (dated === undefined) {
        dated = { ...finding, fromMs }
        this.all.push(dated)
      }
      open.set(key, dated)
      yield
    }
    for (const [key, dated] of this.#open) if (!open.has(key)) dated.untilMs = fromMs
    this.#open = open
  }
}
