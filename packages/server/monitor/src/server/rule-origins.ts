import type { Admin, ResultOf } from '@tranca/client'
import type { Denial } from './readings.ts'

type Version = ResultOf<'license.rulesVersions'>['versions'][number]
type Rules = NonNullable<Version['rules']>

/** The version that brought a rule. */
type RuleOrigin = Pick<Version, 'version' | 'atMs' | 'by'>

/** How often a rule has decided that somebody was refused, as far as refusals are kept. */
interface RuleHits {
  readonly hits: number
}

export interface RuleOrigins {
  readonly version: number
  /** The origin and hits of each rule of this version, in the order of the rules. */
  readonly origins: readonly (RuleOrigin & RuleHits)[]
}

/** Since when each rule is in force, and who made it, as far as versions are kept. */
export class RuleHistory {
  /** The rules of each version. They can be cached, because a version never changes. */
  readonly #rules = new Map<number, Rules>()

  async read(admin: Admin, denials: readonly Denial[]): Promise<RuleOrigins> {
    const { versions } = await admin.request({ op: 'license.rulesVersions' })
    const [present, ...earlier] = versions
    if (present === undefined) return { version: 0, origins: [] }
    const rules = (await this.#rulesOf(admin, present)).map((rule) => JSON.stringify(rule))
    const origins = new Map<string, RuleOrigin>(rules.map((rule) => [rule, present]))
    const open = new Set(rules)
    for (const one of earlier) {
      if (open.size === 0) break
      const before = new Set((await this.#rulesOf(admin, one)).map((rule) => JSON.stringify(rule)))
      for (const rule of open) {
        if (before.has(rule)) origins.set(rule, one)
        else open.delete(rule)
      }
    }
    const known = new Set(versions.map(({ version }) => version))
    for (const version of this.#rules.keys()) if (!known.has(version)) this.#rules.delete(version)
    const hits = new Map<string, number>()
    for (const { rule } of denials) {
      if (rule === undefined) continue
      const key = JSON.stringify(rule)
      hits.set(key, (hits.get(key) ?? 0) + 1)
    }
    return {
      version: present.version,
      origins: rules.map((rule) => {
        const { version, atMs, by } = origins.get(rule)!
        return { version, atMs, by, hits: hits.get(rule) ?? 0 }
      }),
    }
  }

  async #rulesOf(admin: Admin, { version }: Version): Promise<Rules> {
    const known = this.#rules.get(version)
    if (known !== undefined) return known
    const { versions } = await admin.request({ op: 'license.rulesVersions', version })
    const rules = versions[0]?.rules ?? []
    this.#rules.set(version, rules)
    return rules
  }
}
