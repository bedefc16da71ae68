import { expect } from '@tranca/messages'
import type { LicenseRule, RuleKind } from '../contract.ts'
import type { Core } from '../core.ts'
import { NAME_LENGTH_MAX, RULES_MAX, USAGE_DAYS_MAX, WAIT_MS_MAX } from '../limits.ts'
import { invalid, type Refusal } from '../result.ts'
import type { Row, RowKey } from '../rows.ts'
import type { RulesRow } from './row-shapes.ts'
import { fitsPattern, unmapped } from './rule-subjects.ts'
import { RuleVersions } from './rule-versions.ts'

/** The identity for which a license unit is requested: user, business group, company and host. */
export interface Subject {
  readonly user: string
  readonly group: string
  readonly company: string
  readonly host: string
  /**
   * True if the license unit is for one call to a service, such as an HTTP request, and not for a person. Each such
   * call is counted separately, and cannot use a named-user unit.
   */
  readonly isRequest?: boolean
  /**
   * Only if `isRequest` is true: the network address of the caller. License rules for hosts and networks apply to this
   * address as well as to `host`.
   */
  readonly hostAddress?: string
}

/**
 * Returns the fields `isRequest` and `hostAddress` if the unit is for one call to a service. Returns undefined if it is
 * for a person.
 */
export function requestFieldsOf({
  isRequest,
  hostAddress,
}: Partial<RequestFields>): Pick<Subject, keyof RequestFields> | undefined {
  return isRequest === true ? { isRequest, ...(hostAddress !== undefined && { hostAddress }) } : undefined
}

/** Extracts the requester's identity (user, group, company, host) from a stored row or a request. */
export function subjectIn(row: Omit<Subject, keyof RequestFields> & Partial<RequestFields>): Subject {
  const { user, group, company, host } = row
  return { user, group, company, host, ...requestFieldsOf(row) }
}

type RequestFields = { readonly isRequest: boolean | undefined; readonly hostAddress: string | undefined }
type Named = 'user' | 'group' | 'host' | 'company'

/**
 * A license rule as applied to one pool, with the number of units that the consumers matching the rule use in that
 * pool.
 */
export interface CountedRule {
  readonly rule: LicenseRule
  used: number
}

const AMOUNT_MAX = 1_000_000_000
const WITH_AMOUNT: readonly RuleKind[] = ['reserve', 'max', 'overdraft', 'borrowMax']
const WITH_MS: readonly RuleKind[] = ['idle', 'linger']
const KINDS: readonly RuleKind[] = [...WITH_AMOUNT, ...WITH_MS, 'include', 'exclude']
const TYPES: readonly string[] = ['user', 'group', 'host', 'company', 'network', 'all']

/**
 * The license rules of one pool, indexed by user, group, company and host. A check-out finds its rules in a few
 * look-ups, so a thousand rules for a thousand users cost no more than one rule.
 */
export class PoolRules {
  readonly #byUser = new Map<string, CountedRule[]>()
  readonly #byGroup = new Map<string, CountedRule[]>()
  readonly #byCompany = new Map<string, CountedRule[]>()
  readonly #byHost = new Map<string, CountedRule[]>()
  readonly #networks: { readonly network: Network; readonly bound: CountedRule }[] = []
  readonly #patterns: { readonly type: Named; readonly parts: string[]; readonly bound: CountedRule }[] = []
  readonly #all: CountedRule[] = []
  readonly bounds: readonly CountedRule[]
  /** True if the pool has an `include` rule. Only consumers that match such a rule may then use the product. */
  readonly includes: boolean
  /** The number of reserved units that are not in use, summed over all `reserve` rules of the pool. */
  unfilled = 0
  readonly #found: CountedRule[] = []

  /**
   * @param spell normalizes the names in the rules (such as their letter case), so that they match the names in
   *   requests
   */
  constructor(rules: readonly LicenseRule[], spell: (subject: Subject) => Subject) {
    this.bounds = rules.map((rule) => ({ rule, used: 0 }))
    this.includes = rules.some(({ kind }) => kind === 'include')
    for (const bound of this.bounds) {
      const { type, value } = bound.rule.subject
      if (bound.rule.kind === 'reserve') this.unfilled += bound.rule.amount!
      if (type === 'all') this.#all.push(bound)
      else if (type === 'network') this.#networks.push({ network: parseNetwork(value)!, bound })
      else {
        const name = spell({ ...subjectOf(''), [type]: value })[type]
        if (name.includes('*')) this.#patterns.push({ type, parts: name.split('*'), bound })
        else add(this.#mapOf(type), type === 'host' ? unmapped(name) : name, bound)
      }
    }
  }

  /**
   * Returns the rules that apply to this identity (user, group, company, host). The next call overwrites the returned
   * array.
   */
  match(subject: Subject): readonly CountedRule[] {
    const { user, group, company } = subject
    const host = unmapped(subject.host)
    const found = this.#found
    found.length = 0
    push(found, this.#byUser.get(user))
    push(found, this.#byGroup.get(group))
    push(found, this.#byCompany.get(company))
    push(found, this.#byHost.get(host))
    push(found, this.#all)
    for (const { type, parts, bound } of this.#patterns) {
      if (fitsPattern(parts, type === 'host' ? host : subject[type])) found.push(bound)
    }
    if (this.#networks.length > 0) push(found, this.#networksOf(host))
    if (subject.hostAddress !== undefined) this.#addRulesOf(unmapped(subject.hostAddress))
    return found
  }

  #networksOf(host: string): CountedRule[] {
    const address = parseAddress(host)
    if (address === undefined) return []
    return this.#networks.filter(({ network }) => isIn(network, address)).map(({ bound }) => bound)
  }

  /**
   * Adds the host and network rules that match this address to the result of `match`. A rule that matches both the name
   * and the address of a host is added only once.
   */
  #addRulesOf(address: string): void {
    const patterns = this.#patterns.filter(
      ({ type, parts }) => type === 'host' && fitsPattern(parts, address),
    )
    const named = [...(this.#byHost.get(address) ?? []), ...patterns.map(({ bound }) => bound)]
    for (const bound of [...named, ...this.#networksOf(address)]) {
      if (!this.#found.includes(bound)) this.#found.push(bound)
    }
  }

  /**
   * Returns true if the rule `bound` applies to this identity. It is cheaper than `match` when many identities are
   * tested against one rule.
   */
  isAbout(bound: CountedRule, subject: Subject): boolean {
    const { type, value } = bound.rule.subject
    if (type === 'all') return true
    if (type === 'network' || value.includes('*') || subject.hostAddress !== undefined)
      return this.match(subject).includes(bound)
    const name = type === 'host' ? unmapped(subject.host) : subject[type]
    return this.#mapOf(type).get(name)?.includes(bound) === true
  }

  /**
   * Adds `units` to the counter of each rule that applies to this identity. `units` is negative when units are
   * returned.
   */
  count(subject: Subject, units: number): void {
    for (const bound of this.match(subject)) {
      const before = unfilledOf(bound)
      bound.used += units
      this.unfilled += unfilledOf(bound) - before
    }
  }

  /**
   * Returns the rule that forbids a requester to use the product, given the rules that match the requester. That is a
   * matching `exclude` rule, or an `include` rule if the requester matches none. Returns undefined if the requester is
   * allowed.
   */
  exclusion(bounds: readonly CountedRule[]): LicenseRule | undefined {
    let isIncluded = !this.includes
    for (const { rule } of bounds) {
      if (rule.kind === 'exclude') return rule
      if (rule.kind === 'include') isIncluded = true
    }
    return isIncluded ? undefined : this.bounds.find(({ rule }) => rule.kind === 'include')!.rule
  }

  /**
   * Returns the shortest timeout of the `idle` rules that apply to this identity, or 0 if there is none. If
   * `needsProduct` is true, only rules that name a specific product count.
   */
  idleMs(subject: Subject, needsProduct = false): number {
    let found = 0
    for (const { rule } of this.match(subject)) {
      if (needsProduct && rule.product === 0) continue
      if (rule.kind === 'idle' && (found === 0 || rule.ms! < found)) found = rule.ms!
    }
    return found
  }

  /**
   * Returns the longest time for which the `linger` rules keep a returned unit for this identity, or 0 if no such rule
   * applies.
   */
  lingerMs(subject: Subject): number {
    let found = 0
    for (const { rule } of this.match(subject)) {
      if (rule.kind === 'linger' && rule.ms! > found) found = rule.ms!
    }
    return found
  }

  #mapOf(type: Named): Map<string, CountedRule[]> {
    if (type === 'user') return this.#byUser
    if (type === 'group') return this.#byGroup
    return type === 'host' ? this.#byHost : this.#byCompany
  }
}

export function unfilledOf({ rule, used }: CountedRule): number {
  return rule.kind === 'reserve' ? Math.max(0, rule.amount! - used) : 0
}

/** Returns the `max` rule that `need` more units would break, or undefined if there is none. */
export function overMax(bounds: readonly CountedRule[], need: number): LicenseRule | undefined {
  for (const { rule, used } of bounds) {
    if (rule.kind === 'max' && used + need > rule.amount!) return rule
  }
  return undefined
}

function add(map: Map<string, CountedRule[]>, value: string, bound: CountedRule): void {
  map.getOrInsert(value, []).push(bound)
}

function push(found: CountedRule[], bounds: readonly CountedRule[] | undefined): void {
  if (bounds === undefined) return
  for (const bound of bounds) found.push(bound)
}

type Network = { readonly base: number; readonly bits: number }

function parseNetwork(value: string): Network | undefined {
  const at = value.indexOf('/')
  const bits = at < 0 ? 32 : Number(value.slice(at + 1))
  const base = parseAddress(at < 0 ? value : value.slice(0, at))
  if (base === undefined || !Number.isInteger(bits) || bits < 0 || bits > 32) return undefined
  return { base, bits }
}

function parseAddress(host: string): number | undefined {
  const parts = host.split('.')
  if (parts.length !== 4) return undefined
  let address = 0
  for (const part of parts) {
    if (!/^\d{1,3}$/.test(part) || Number(part) > 255) return undefined
    address = address * 256 + Number(part)
  }
  return address
}

function isIn({ base, bits }: Network, address: number): boolean {
  const size = 2 ** (32 - bits)
  return Math.floor(base / size) === Math.floor(address / size)
}

/**
 * Validates license rules, and returns a refusal that names the first invalid one. All rules are validated before
 * anything changes (rule O20 in docs/internals/invariants.md).
 */
export function checkRules(rules: readonly LicenseRule[]): Refusal | undefined {
  if (!Array.isArray(rules) || rules.length > RULES_MAX) {
    return invalid(
      'rules',
      Array.isArray(rules) ? rules.length : typeof rules,
      expect('rulesMax', { max: RULES_MAX }),
    )
  }
  for (let at = 0; at < rules.length; at += 1) {
    const bad = checkRule(rules[at]!, `rules[${at}]`)
    if (bad !== undefined) return bad
  }
  return undefined
}

/**
 * Validates the number of days for which usage records are kept. An undefined value is valid, and leaves the setting
 * unchanged.
 */
export function checkUsageDays(usageDays: unknown): Refusal | undefined {
  if (usageDays === undefined || isWhole(usageDays, 0, USAGE_DAYS_MAX)) return undefined
  return invalid('usageDays', usageDays, expect('range', { min: 0, max: USAGE_DAYS_MAX }))
}

function checkRule(rule: LicenseRule, at: string): Refusal | undefined {
  const { kind, product, subject, amount, ms } = rule
  if (!KINDS.includes(kind)) return invalid(`${at}.kind`, kind, expect('anyOf', { options: KINDS }))
  if (!Number.isSafeInteger(product) || product < 0)
    return invalid(`${at}.product`, product, expect('productOrZero'))
  if (!TYPES.includes(subject?.type))
    return invalid(`${at}.subject.type`, subject?.type, expect('anyOf', { options: TYPES }))
  const { type, value } = subject
  if (typeof value !== 'string' || value.length > NAME_LENGTH_MAX) {
    return invalid(`${at}.subject.value`, typeof value, expect('lengthMax', { max: NAME_LENGTH_MAX }))
  }
  if (type !== 'all' && value === '')
    return invalid(`${at}.subject.value`, value, expect('subject', { type }))
  if (type === 'network' && parseNetwork(value) === undefined) {
    return invalid(`${at}.subject.value`, value, expect('ipv4Range', { example: '10.1.0.0/16' }))
  }
  if (type === 'all' && kind === 'reserve') return invalid(`${at}.subject.type`, type, expect('someone'))
  if (type !== 'all' && kind === 'overdraft')
    return invalid(`${at}.subject.type`, type, expect('overdraftOfAll'))
  if (WITH_AMOUNT.includes(kind) && !isWhole(amount, 0, AMOUNT_MAX)) {
    return invalid(`${at}.amount`, amount, expect('range', { min: 0, max: AMOUNT_MAX }))
  }
  if (WITH_MS.includes(kind) && !isWhole(ms, 1, WAIT_MS_MAX))
    return invalid(`${at}.ms`, ms, expect('range', { min: 1, max: WAIT_MS_MAX }))
  return undefined
}

function isWhole(value: unknown, min: number, max: number): boolean {
  return Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max
}

/**
 * The administrator's license settings: the rules, and the retention time of usage records. Stored as row `u/rules`.
 */
export class RuleBook implements Row {
  version = 0
  rules: readonly LicenseRule[] = []
  /** The number of days for which usage records and refused check-outs are kept. */
  usageDays: number
  readonly versions = new RuleVersions()
  dirtyAt = -1
  stored = false
  gone = false

  constructor(usageDays: number) {
    this.usageDays = usageDays
  }

  /**
   * Replaces all license rules and the retention time, and records the new version.
   *
   * @param next the new settings. `version` must be larger than the current version, and `by` names who made the
   *   change.
   */
  replace(core: Core, next: Required<RulesRow> & { readonly by: string }): void {
    this.version = next.version
    this.rules = next.rules.map(plainRule)
    this.usageDays = next.usageDays
    core.rows.mark(this)
    const { version: id, rules, usageDays } = this
    this.versions.record(core, { id, atMs: core.wallMs, by: next.by, rules, usageDays })
  }

  of(product: number): readonly LicenseRule[] {
    return this.rules.filter((rule) => rule.product === 0 || rule.product === product)
  }

  rowKey(): RowKey<'u'> {
    return 'u/rules'
  }

  rowValue(): Required<RulesRow> {
    return { version: this.version, rules: this.rules, usageDays: this.usageDays }
  }

  restore(row: RulesRow): void {
    this.version = row.version
    this.rules = row.rules
    if (row.usageDays !== undefined) this.usageDays = row.usageDays
    this.stored = true
  }
}

/**
 * Returns a copy of a rule with only the fields that its kind uses, in a fixed order, because stored rows must be
 * identical on every member.
 */
function plainRule({ kind, product, subject, amount, ms }: LicenseRule): LicenseRule {
  const rule = { kind, product, subject: { type: subject.type, value: subject.value } }
  if (WITH_AMOUNT.includes(kind)) return { ...rule, amount: amount! }
  return WITH_MS.includes(kind) ? { ...rule, ms: ms! } : rule
}

/** Returns a requester's identity with only a user and optionally a host. Group and company are empty. */
export function subjectOf(user: string, host = ''): Subject {
  return { user, group: '', company: '', host }
}
