/** What the ERPs write down, and the rules that it must obey. */

/**
 * A line `MILLISECONDS KIND VALUE`. For each invoice, an ERP records its `license`, the `token` of its lock, and its
 * confirmed `number`. It also records what was `refused`, and a session that it has `lost`.
 */
export interface ErpRecord {
  readonly erp: string
  readonly atMs: number
  readonly kind: string
  readonly value: string
}

/** A time in which no majority lived, or the cluster was restored. */
export interface Outage {
  readonly fromMs: number
  readonly untilMs: number
  /** Only these were cut off from the majority; undefined: all. */
  readonly erps?: readonly string[] | undefined
}

const ANSWERS = new Set(['license', 'token', 'number'])

/** A last line without its end is still being written, and is left out. */
export function parseRecords(erp: string, text: string): ErpRecord[] {
  return [...text.matchAll(/^(\d+) (\w+) (.*)\n/gm)].map(([, atMs, kind, value]) => {
    return { erp, atMs: Number(atMs), kind: kind!, value: value! }
  })
}

/** A sentence for each broken rule. The records of one ERP are in its order. */
export function violations(records: readonly ErpRecord[], outages: readonly Outage[]): string[] {
  const found: string[] = []
  const owners = new Map<number, string>()
  const tokens = new Map<string, bigint>()
  for (const { erp, atMs, kind, value } of records) {
    if (kind === 'number') {
      const first = owners.get(Number(value))
      if (first !== undefined) found.push(`number ${value} was issued twice: to ${first} and to ${erp}`)
      owners.set(Number(value), erp)
    } else if (kind === 'token') {
      const before = tokens.get(erp) ?? 0n
      if (BigInt(value) <= before) found.push(`${erp} got the token ${value} after ${before}`)
      tokens.set(erp, BigInt(value))
    } else if (
      kind === 'lost' &&
      !outages.some(
        ({ fromMs, untilMs, erps = [erp] }) => fromMs <= atMs && atMs <= untilMs && erps.includes(erp),
      )
    ) {
      found.push(`${erp} lost its session while a majority lived: ${value}`)
    }
  }
  return found
}

/** The longest time between two answers to one ERP, of those that end after `sinceMs`. */
export function longestSilenceMs(records: readonly ErpRecord[], erp: string, sinceMs: number): number {
  const times = records.filter((one) => one.erp === erp && ANSWERS.has(one.kind)).map(({ atMs }) => atMs)
  return times.reduce((longest, atMs, at) => {
    return atMs > sinceMs && at > 0 ? Math.max(longest, atMs - times[at - 1]!) : longest
  }, 0)
}
