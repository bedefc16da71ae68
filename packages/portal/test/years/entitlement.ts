// What a customer may use, written without the product's code. Days are numbers.

export interface Span {
  readonly first: number
  readonly last: number
  readonly units: number
}

/** An order, and the key that the vendor made of it. */
export interface Ordered extends Span {
  readonly serial: number
  readonly issued: number
  readonly extra: Span | undefined
  readonly body: string
}

/** A wall calendar on which each key writes over the older ones. */
export class Entitlement {
  readonly keys: readonly Ordered[]
  readonly #days = new Map<number, Ordered>()

  constructor(keys: readonly Ordered[]) {
    this.keys = keys.toSorted((one, other) => one.serial - other.serial)
    for (const [at, key] of this.keys.entries()) {
      const successors = this.keys
        .slice(at + 1)
        .filter(({ first, issued }) => key.first <= Math.max(first, issued))
      const last = Math.min(key.last, ...successors.map(({ first }) => first - 1))
      for (let day = key.first; day <= last; day++) this.#days.set(day, key)
    }
  }

  get lastDay(): number {
    return Math.max(-1, ...this.#days.keys())
  }

  keyOn(day: number): Ordered | undefined {
    return this.#days.get(day)
  }

  hasDay(key: Ordered, from: number): boolean {
    return [...this.#days].some(([day, each]) => each === key && day >= from)
  }

  unitsOn(day: number): number {
    const { units = 0, extra } = this.keyOn(day) ?? {}
    return units + (extra !== undefined && extra.first <= day && day <= extra.last ? extra.units : 0)
  }
}
