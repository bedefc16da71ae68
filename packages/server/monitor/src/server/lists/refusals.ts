import type { Language } from '@tranca/web'
import { Format, type Listing } from '@tranca/web/server'
import { textsOf } from '../../texts/index.ts'
import type { Denial, KeyFacts, Product } from '../readings.ts'
import { ruleTextOf } from '../rule-text.ts'
import { recentMs } from '../shortages.ts'
import { wantedKey, wantedName, whoOf } from '../supply.ts'

/** The last of the attempts that somebody made one after the other, for the same thing and with the same cause. */
export interface Refusal extends Denial {
  /** Of the product that decided. */
  readonly name: string
  /** What was asked for: the module, else the feature or the product. */
  readonly what: string
  /** Empty unless `what` is a module. */
  readonly featureName: string
  /** The rule that decided, in words; else empty. */
  readonly ruleText: string
  readonly attempts: number
  /** Of the first attempt: it stays when more attempts come. */
  readonly firstId: number
}

/** The tickets of all attempts of a row. They can be searched, and are not sent: there may be thousands. */
const ticketsOf = new WeakMap<Refusal, readonly string[]>()

export const refusals: Listing<Refusal> = {
  key: ({ firstId }) => firstId,
  sort: '-at',
  counted: ['cause'],
  columns: {
    at: { of: ({ atMs }) => atMs, kind: 'time' },
    user: { of: ({ user, owner }) => user || owner, also: ({ owner }) => owner },
    product: {
      of: ({ what }) => what,
      also: ({ name, feature, product }) => `${name} ${feature} ${product || ''}`,
    },
    cause: { of: ({ cause }) => cause, match: 'whole' },
    company: { of: ({ company }) => company },
    group: { of: ({ group }) => group },
    host: { of: ({ host }) => host },
    client: { of: ({ client }) => client },
    units: { of: ({ units }) => units },
    ticket: { of: ({ ticket = '' }) => ticket, also: (row) => ticketsOf.get(row)?.join(' ') ?? '' },
    waited: { of: ({ waitedMs = 0 }) => Math.round(waitedMs / 1_000) },
    rule: { of: ({ ruleText }) => ruleText },
    holders: { of: ({ holders = [] }) => holders.join(', ') },
    attempts: { of: ({ attempts }) => attempts },
  },
}

/** @param all the latest first */
export function refusalsOf(
  all: readonly Denial[],
  contract: readonly Product[],
  key: Pick<KeyFacts, 'features' | 'modules'>,
  language: Language,
): readonly Refusal[] {
  const wording = { texts: textsOf(language), format: new Format(language) }
  const names = new Map(contract.map(({ product, name }) => [product, name]))
  return attemptsOf(all).map((attempts) => {
    const last = attempts[0]!
    const name = names.get(last.product) ?? ''
    const rule = last.rule && ruleTextOf(last.rule, names.get(last.rule.product) ?? '', wording)
    const row = {
      ...last,
      name,
      what: wantedName(last, key) || name || String(last.product),
      featureName: last.module === undefined ? '' : wantedName({ feature: last.feature }, key),
      ruleText: rule ? `${`${rule.kind} ${rule.amount}`.trimEnd()}: ${rule.product} (${rule.subject})` : '',
      attempts: attempts.length,
      firstId: attempts.at(-1)!.id,
    }
    ticketsOf.set(
      row,
      attempts.map(({ ticket = '' }) => ticket),
    )
    return row
  })
}

/** After a longer pause, an attempt begins a new row. */
function attemptsOf(all: readonly Denial[]): readonly (readonly Denial[])[] {
  const runs: Denial[][] = []
  const open = new Map<string, Denial[]>()
  for (const denial of all) {
    const key = JSON.stringify([wantedKey(denial), whoOf(denial), denial.company, denial.cause])
    const run = open.get(key)
    if (run !== undefined && run.at(-1)!.atMs - denial.atMs <= recentMs) run.push(denial)
    else {
      const begun = [denial]
      open.set(key, begun)
      runs.push(begun)
    }
  }
  return runs
}
