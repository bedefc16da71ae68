import type { ResultOf } from '@tranca/client'
import { isShortage } from '@tranca/license-key'
import { isCounted } from '@tranca/license-key/internal'
import { type Ask, type Explained, type ExplainRequest, explainAgain, requestOf } from './explain-again.ts'
import { naturesOf, type Supply, supplyOf, wantedKey, wantedName, whoOf } from './supply.ts'
import type { Denial, KeyNames, Product } from './views.ts'

/** People who cannot work for one cause: in one module, or in all those that lack the same products. */
export interface Shortage extends Supply {
  readonly id: string
  /** The names of the first few `modules`, as one text. */
  readonly what: string
  /** The refused modules, features or products, those with the most people first. */
  readonly modules: readonly { readonly what: string; readonly people: number }[]
  readonly installation: Denial['installation']
  /** The cause for which the request would be refused now. It may differ from that of the original refusal. */
  readonly cause: string
  readonly people: number
  /** Some of the people, the latest first. */
  readonly names: readonly string[]
  /** The products that can serve the request and have too few units. A unit of any of them helps. */
  readonly products: readonly number[]
  /** The latest request. */
  readonly request: ExplainRequest
}

/** What to ask the vendor for: the units of one product that let everybody in who lacks it. */
export interface WantedUnits extends Pick<Shortage, 'installation' | 'products'> {
  readonly product: number
  readonly name: string
  readonly units: number
  /** The modules in which people are refused. If there are more than six, the last entry counts the rest: `+3`. */
  readonly modules: readonly string[]
}

export type Undistributed = NonNullable<ResultOf<'license.validity'>['undistributed']>

export interface Shortages {
  /** The count of refused people. Each counts once, even if refused in several modules. */
  readonly people: number
  /** The largest shortages, those with the most people first. */
  readonly rows: readonly Shortage[]
  /** The count of shortages that `rows` leaves out. */
  readonly moreRows?: number
  /**
   * The count of refusals that were not checked again, because there are too many kinds. Their people are not counted.
   */
  readonly unchecked?: number
  /**
   * The units to ask the vendor for, over all shortages and with each product once. Absent if more units would not
   * help.
   */
  readonly wanted?: readonly WantedUnits[]
  /**
   * License units that the customer has bought but not yet assigned to any installation, and that would give licenses
   * to users who are now refused. A shortage that these units cover is not counted in `wanted`, the list of additional
   * units that the customer needs.
   */
  readonly undistributed?: Undistributed
}

/** The time after their last attempt at which a refused person no longer counts as waiting. */
export const recentMs = 15 * 60_000
/** The limit on the requests that are explained one by one. The others share the answer of a similar request. */
const explainedMax = 300
/** The limit on the further kinds of requests that are explained after `explainedMax` is reached. */
const kindsMax = 50
const rowsMax = 6
const namesMax = 5
const modulesMax = 3

interface Case {
  readonly denial: Denial
  readonly now: Explained
}

/** The part of a shortage that concerns one module, with its refused people. */
type Part = Omit<Shortage, keyof Supply | 'modules' | 'people' | 'names'> & {
  readonly cases: readonly Case[]
}

interface Contract {
  readonly key: KeyNames
  readonly products: readonly Product[]
  /** The additional units that the cluster has found to let the refused users in. */
  readonly missing: NonNullable<ResultOf<'license.denials'>['missing']>
  readonly undistributed?: Undistributed | undefined
}

/**
 * Finds the people who were refused, have not got in since, and would be refused again, as `tranca doctor` counts them.
 *
 * @param denials the recent denials, the latest first
 */
export async function shortagesOf(
  ask: Ask,
  denials: readonly Denial[],
  { key, products, missing, undistributed = [] }: Contract,
): Promise<Shortages> {
  const natures = naturesOf(products)
  const attempts = lastAttempts(denials.filter(({ isServed }) => !isServed))
  const explained = await explainAll(ask, attempts)
  const unchecked = attempts.length - explained.length
  const outside = explained.filter(({ now }) => now.would !== 'grant')
  const groups = [...Map.groupBy(outside, (one) => `${wantedKey(one.denial)} ${causeOf(one)}`)]
  const parts = groups
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([id, group]): Part => {
      const latest = group[0]!
      const { denial, now } = latest
      return {
        id,
        what: wantedName(denial, key) || now.tried[0]?.name || String(denial.product),
        installation: denial.installation,
        cause: causeOf(latest),
        cases: group,
        products: shortProducts(latest, natures).map(({ product }) => product),
        request: requestOf(denial),
      }
    })
  const people = new Set(outside.map(({ denial }) => whoOf(denial))).size
  const helping = undistributed.filter(({ product }) => parts.some((part) => part.products.includes(product)))
  const wanted = wantedBy(
    missing,
    parts.filter((part) => !helping.some(({ product }) => part.products.includes(product))),
  )
  const rows = sharingProducts(parts)
    .map((same) => rowOf(same, natures))
    .sort((a, b) => b.people - a.people)
  return {
    people,
    rows: rows.slice(0, rowsMax),
    ...(rows.length > rowsMax && { moreRows: rows.length - rowsMax }),
    ...(unchecked > 0 && { unchecked }),
    ...(wanted.length > 0 && { wanted }),
    ...(helping.length > 0 && { undistributed: helping }),
  }
}

/** Modules that draw on a common product, directly or through another module, have one shortage. */
function sharingProducts(parts: readonly Part[]): readonly (readonly Part[])[] {
  let sets: Part[][] = []
  for (const part of parts) {
    const shares = ({ installation, cause, products }: Part) =>
      installation === part.installation &&
      cause === part.cause &&
      products.some((id) => part.products.includes(id))
    const joined = sets.filter((set) => set.some(shares))
    sets = [...sets.filter((set) => !joined.includes(set)), [...joined.flat(), part]]
  }
  return sets.map((set) => set.sort((a, b) => b.cases.length - a.cases.length))
}

function rowOf(same: readonly Part[], natures: Natures): Shortage {
  const { cases: _, ...first } = same[0]!
  const all = same.flatMap(({ cases }) => cases).sort((a, b) => b.denial.id - a.denial.id)
  const names = [...new Set(all.map(({ denial }) => whoOf(denial)))]
  const tried = new Map(
    same
      .toReversed()
      .flatMap(({ cases }) => cases[0]!.now.tried)
      .map((one) => [one.product, one]),
  )
  const more = same.length - modulesMax
  return {
    ...first,
    what:
      same
        .slice(0, modulesMax)
        .map(({ what }) => what)
        .join(', ') + (more > 0 ? ` (+${more})` : ''),
    modules: same.map(({ what, cases }) => ({ what, people: cases.length })),
    people: names.length,
    names: names.slice(0, namesMax),
    ...supplyOf({ tried: [...tried.values()] }, natures),
    products: [...new Set(same.flatMap(({ products }) => products))],
  }
}

/** The vendor sells units of a product, so those for production and for development add up. */
function wantedBy(missing: Contract['missing'], parts: readonly Part[]): readonly WantedUnits[] {
  return [...Map.groupBy(missing, ({ product }) => String(product)).values()].flatMap((pools) => {
    const { product, name, installation } = pools[0]!
    const same = parts.filter(
      (part) =>
        part.products.includes(product) && pools.some((one) => one.installation === part.installation),
    )
    if (same.length === 0) return []
    const modules = [...new Set(same.map(({ what }) => what))]
    return {
      product,
      name,
      installation,
      units: pools.reduce((sum, { units }) => sum + units, 0),
      products: [...new Set(same.flatMap(({ products }) => products))],
      modules:
        modules.length > rowsMax ? [...modules.slice(0, rowsMax), `+${modules.length - rowsMax}`] : modules,
    }
  })
}

type Natures = ReturnType<typeof naturesOf>

/** The last attempt of each person for each thing. */
function lastAttempts(denials: readonly Denial[]): readonly Denial[] {
  return [...Map.groupBy(denials, (denial) => `${wantedKey(denial)} ${whoOf(denial)}`).values()].map(
    ([last]) => last!,
  )
}

async function explainAll(ask: Ask, denials: readonly Denial[]): Promise<readonly Case[]> {
  const samples = new Map<string, Promise<Explained>>()
  const cases = denials.flatMap((denial, at) => {
    const kind = `${wantedKey(denial)} ${denial.cause}`
    const isAsked = at < explainedMax || (!samples.has(kind) && samples.size < kindsMax)
    if (isAsked) samples.set(kind, explainAgain(ask, requestOf(denial)))
    const answer = samples.get(kind)
    return answer === undefined ? [] : [answer.then((now) => ({ denial, now }))]
  })
  return Promise.all(cases)
}

const causeOf = ({ now }: Case): string => now.cause

/** The products of which more units would help, in the order of the list. */
function shortProducts(one: Case, natures: Natures): Explained['tried'] {
  const cause = causeOf(one)
  if (!isShortage(cause)) return []
  if (cause === 'notInContract') return one.now.tried
  return one.now.tried.filter(
    ({ product, outcome }) =>
      isCounted(natures.get(product)) && (isShortage(outcome) || outcome === 'free' || outcome === 'reused'),
  )
}
