import type { Language } from '@tranca/web'
import { Format, type Listing } from '@tranca/web/server'
import { textsOf } from '../../texts/index.ts'
import type { Denial, KeyFacts, Product } from '../readings.ts'
import { ruleTextOf } from '../rule-text.ts'
import { recentMs } from '../shortages.ts'
import { wantedKey, wantedName, whoOf } from '../supply.ts'

/** The last of the attempts that somebody made one after the other, for the same thing and with the same cause. */
export interface Refusal extends Denial {
  /** The name of the product that decided the refusal. */
  readonly name: string
  /** What was asked for: the module, else the feature or the product. */
  readonly what: string
  /** The name of the module's feature, or empty if `what` is no module. */
  readonly featureName: string
  /** The attempts, the wait, and the rule that decided or else some holders, in words. */
  readonly circumstances: string
  readonly attempts: number
  /** The id of the first attempt. It stays the same when more attempts come. */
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
    ticket: { of: ({ ticket = '' }) => ticket, also: (row) => ticketsOf.get(row)?.join(' ') ?? '' },
    circumstances: { of: ({ circumstances }) => circumstances },
    attempts: { of: ({ attempts }) => attempts },
  },
}

/**
 * Returns one row for each series of refused attempts.
 *
 * @param all the denials, the latest first
 */
export function refusalsOf(
  all: readonly Denial[],
  contract: readonly Product[],
  key: Pick<KeyFacts, 'features' | 'modules'>,
  language: Language,
): readonly Refusal[] {
  const wording = { texts: textsOf(language), format: new Format(language) }
  const words = wording.texts.refusals
  const names = new Map(contract.map(({ product, name }) => [product, name]))
  return attemptsOf(all).map((attempts) => {
    const last = attempts[0]!
    const name = names.get(last.product) ?? ''
    const rule = last.rule && ruleTextOf(last.rule, names.get(last.rule.product) ?? '', wording)
    const { waitedMs = 0, holders = [] } = last
    const circumstances = [
      attempts.length > 1 && words.tried(wording.format.number(attempts.length)),
      waitedMs >= 1_000 && words.waited(wording.format.duration(waitedMs)),
      // If a rule decided the refusal, the row names the rule instead of the holders, who had their units because of
      // it.
      rule ? words.rule(rule) : holders.length > 0 && words.holders(holders.join(', '), holders.length >= 3),
    ]
    const row = {
      ...last,
      name,
      what: wantedName(last, key) || name || String(last.product),
      featureName: last.module === undefined ? '' : wantedName({ feature: last.feature }, key),
      circumstances: circumstances.filter(Boolean).join(' · '),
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

/** Groups a person's repeated attempts into series. An attempt after a long pause begins a new series. */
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
