import type { Steps } from './types.ts'

type Dated<T> = T & { readonly fromMs: number; untilMs?: number }

/** Findings of successive moments. One that lasts through several moments is listed once, with its period. */
export class Timeline<T extends object> {
  readonly all: Dated<T>[] = []
  readonly #keyOf: (finding: T) => string
  #open = new Map<string, Dated<T>>()

  constructor(keyOf: (finding: T) => string) {
    this.#keyOf = keyOf
  }

  /** @param isGap no key is valid, which hides the other findings and does not end them */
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
