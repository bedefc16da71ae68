// Units that a center lends to a site: whatever happens to link, clocks and data, no unit counts at both.

import { Ledger, type RowEntry } from '@tranca/ledger'
import { canonicalize, generateKeyPair, type LicenseKey, publicKeyOfPem } from '@tranca/license-key'
import { exampleLicense, fullProduct } from '@tranca/license-key/example'
import type { CommandRequest, DutyRequest, ResultOf } from '@tranca/protocol'
import { testSeed } from '@tranca/tool/random'
import * as fc from 'fast-check'
import t from 'tap'
import { borrowToken } from '../src/licenses/borrow-token.ts'
import { lentUnit } from '../src/licenses/lent-unit.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const LEASE_MS = 24 * HOUR_MS
const START_MS = 1_795_000_000_000
const UNITS = 5
/** The first leader names its cluster. */
const SITE_CLUSTER = '1-ab12'
const center = generateKeyPair()
const delegation = { site: 'curitiba', publicKey: publicKeyOfPem(center.publicKeyPem) }

type Report = Extract<CommandRequest, { op: 'site.report' }>

/** A cluster with a clock of its own. Its time stands still while it is off, and the calendar does not. */
class Cluster {
  ledger = new Ledger({ sink: { answer: () => {}, event: () => {} } })
  readonly offMs: number
  #timeMs = 0
  #wallMs = START_MS
  #index = 0
  #session = 0
  #id = 0

  constructor(key: Partial<LicenseKey>, offMs: number) {
    this.offMs = offMs
    this.apply({ op: 'leader.start', node: 1, nonce: 'ab12' })
    const body = {
      ...exampleLicense({ serial: 1, ...key }, START_MS),
      issuedAt: new Date(START_MS).toISOString(),
    }
    this.apply({ op: 'key.installed', body: canonicalize(body), signature: '', keyId: '' })
    const opened = this.#command(0, {
      op: 'session.open',
      key: new Uint8Array(16),
      namespace: 'erp',
      client: 'agent',
      installation: 'production',
      ttlMs: 600_000,
      lockDelayMs: 0,
      codesMax: 20,
    })
    this.#session = opened.session as number
  }

  get nowMs(): number {
    return this.ledger.licenses.licenseKey().nowMs
  }

  pass(ms: number, isOff = false): void {
    this.#wallMs += ms
    if (!isOff) this.#timeMs += ms
    // Twice, as a calendar believes a jump only when it is told again.
    for (let reported = 0; reported < 2; reported += 1)
      this.apply({ op: 'license.calendar', wallMs: this.#wallMs + this.offMs })
  }

  apply(command: DutyRequest): void {
    this.#begin()
    const result = this.ledger.applyDuty(command)
    if (!result.ok) throw new Error(`${command.op}: ${result.cause}`)
  }

  borrow(unit: number): string | undefined {
    const untilWallMs = this.nowMs + LEASE_MS
    const user = `site:curitiba/${SITE_CLUSTER}/${unit}`
    let borrowed: { borrow?: unknown }
    try {
      borrowed = this.#command(this.#session, {
        op: 'license.borrow',
        owner: 'site',
        product: 4_000,
        user,
        untilWallMs,
      })
    } catch {
      return undefined
    }
    const signed = borrowToken(this.ledger, borrowed.borrow as string, center)
    if (!signed.ok) throw new Error(signed.cause)
    return signed.value.token as string
  }

  lend(token: string, ageMs: number): void {
    const cluster = this.ledger.incarnation
    const read = lentUnit(token, { delegation, cluster, ageMs, nowMs: this.nowMs })
    if (read.ok) this.apply({ op: 'site.lent', units: [read.unit] })
  }

  /** At the center: the site may have all units. */
  delegate(): void {
    this.command({ op: 'site.add', site: 'curitiba', replace: false })
    this.command({ op: 'site.delegate', site: 'curitiba', product: 4_000, min: 0, max: UNITS })
    this.command({
      op: 'site.report',
      site: 'curitiba',
      cluster: SITE_CLUSTER,
      returns: 0,
      used: [],
      returned: [],
    })
  }

  units(): ResultOf<'site.units'> {
    const answer = this.ledger.query({ op: 'site.units' })
    if (!answer.ok) throw new Error(answer.cause)
    return answer.value
  }

  /** What the site says to the center now. */
  report(): Report {
    const { returns, units } = this.units()
    const returned = units
      .filter((each) => each.returned)
      .map(({ product, unit, issuedMs }) => ({ product, unit, issuedMs }))
    return { op: 'site.report', site: 'curitiba', cluster: SITE_CLUSTER, returns, used: [], returned }
  }

  restore(rows: readonly RowEntry[]): void {
    this.ledger = Ledger.restore(rows, { sink: { answer: () => {}, event: () => {} } })
    this.#index = this.ledger.index
    this.#timeMs = Math.max(this.#timeMs, this.ledger.timeMs)
    this.pass(0)
  }

  pool(): ResultOf<'license.list'>['products'][number] {
    const answer = this.ledger.query({ op: 'license.list', installation: 'production' })
    if (!answer.ok) throw new Error(answer.cause)
    return answer.value.products[0]!
  }

  command(operation: CommandRequest): { readonly [field: string]: unknown } {
    return this.#command(this.#session, operation)
  }

  #command(session: number, operation: CommandRequest): { readonly [field: string]: unknown } {
    this.#begin()
    const generation = session === 0 ? 0 : 1
    const id = session === 0 ? 0 : ++this.#id
    const result = this.ledger.apply({ session, generation, id, acks: [], body: id, operation })
    if (result?.ok !== true) throw new Refused(result?.cause, result?.detail)
    return result.value
  }

  #begin(): void {
    const wallMs = this.#wallMs + this.offMs
    this.ledger.begin({ index: ++this.#index, term: 1, timeMs: this.#timeMs, wallMs })
  }
}

class Refused extends Error {
  readonly detail: { readonly [field: string]: unknown }

  constructor(cause = 'waits', detail = {}) {
    super(cause)
    this.detail = detail
  }
}

const site = { installationId: 'site-1', delegation }
const noUnits = { ...fullProduct(1), distribution: { production: 0, development: 0 } }

t.test('lent units are units, until their time is over', async (t) => {
  const main = new Cluster({ products: [fullProduct(UNITS)] }, 0)
  const branch = new Cluster({ ...site, products: [noUnits] }, 0)
  main.delegate()
  t.equal(branch.pool().total, 0)
  const tokens = [1, 2].map((unit) => main.borrow(unit)!)
  for (const token of tokens) branch.lend(token, 1_000)
  t.match([main.pool().available, branch.pool().total], [UNITS - 2, 2])
  branch.pass(LEASE_MS - 6 * MINUTE_MS)
  t.equal(branch.pool().total, 2)
  branch.pass(2 * MINUTE_MS)
  t.equal(branch.pool().total, 0, 'five minutes before the center has them again')
  for (const token of tokens) branch.lend(token, 0)
  t.equal(branch.pool().total, 0, 'an old token opens nothing')
  const other = new Cluster(
    { ...site, delegation: { ...delegation, site: 'recife' }, products: [noUnits] },
    0,
  )
  const read = lentUnit(tokens[0]!, {
    delegation: { ...delegation, site: 'recife' },
    cluster: SITE_CLUSTER,
    ageMs: 0,
    nowMs: other.nowMs,
  })
  t.match(read, { ok: false, cause: 'keyInvalid', detail: { field: 'user' } })
  const copy = { delegation, cluster: '1-cd34', ageMs: 0, nowMs: branch.nowMs }
  t.match(lentUnit(tokens[1]!, copy), { ok: false }, 'another cluster with the name of the site')
  const stranger = { site: 'curitiba', publicKey: publicKeyOfPem(generateKeyPair().publicKeyPem) }
  t.match(lentUnit(tokens[1]!, { ...copy, delegation: stranger }), { ok: false, cause: 'otherCenter' })
})

/** @returns whether the center knows now what the site has */
function tell(main: Cluster, branch: Cluster, report: Report): boolean {
  try {
    main.command(report)
    return report.returns === branch.units().returns
  } catch (error) {
    if (!(error instanceof Refused) || error.message !== 'siteOlder') throw error
    const { returns, calendarMs } = error.detail as { returns: number; calendarMs: number }
    branch.command({ op: 'site.giveBack', units: [], all: true, returns, calendarMs })
    main.command(branch.report())
    return true
  }
}

const times = (hours: number) => fc.integer({ min: 1, max: hours * HOUR_MS })
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ do: fc.constant('pass' as const), ms: times(9) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('off' as const), ms: times(40) }) },
  {
    weight: 4,
    arbitrary: fc.record({ do: fc.constant('renew' as const), units: fc.integer({ min: 1, max: UNITS }) }),
  },
  // The link breaks in between: the answer comes later, or never.
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constant('ask' as const), units: fc.integer({ min: 1, max: UNITS }) }),
  },
  { weight: 3, arbitrary: fc.record({ do: fc.constant('lend' as const), at: fc.nat(20) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant('giveBack' as const),
      units: fc.array(fc.integer({ min: 1, max: UNITS }), { maxLength: UNITS }),
    }),
  },
  // The last word of the site, or one that was on its way for long.
  { weight: 4, arbitrary: fc.record({ do: fc.constant('report' as const), at: fc.nat(3) }) },
  { weight: 1, arbitrary: fc.constantFrom({ do: 'backup' as const }, { do: 'restore' as const }) },
)

t.test('no unit counts at the center and at the site', async (t) => {
  const skew = fc.integer({ min: -HOUR_MS, max: HOUR_MS })
  let most = 0
  await fc.assert(
    fc.property(skew, fc.array(step, { maxLength: 60 }), (skewMs, steps) => {
      const main = new Cluster({ products: [fullProduct(UNITS)], validUntil: '2027-12-31' }, 0)
      const branch = new Cluster({ ...site, products: [noUnits], validUntil: '2027-12-31' }, skewMs)
      const tokens: { token: string; askedMs: number }[] = []
      const reports: Report[] = []
      let backup: readonly RowEntry[] | undefined
      // A site from an old copy may use what it has given back, until the center hears from it.
      let isOld = false
      let nowMs = 0
      main.delegate()
      for (const each of steps) {
        if (each.do === 'pass' || each.do === 'off') {
          nowMs += each.ms
          main.pass(each.ms)
          branch.pass(each.ms, each.do === 'off')
        } else if (each.do === 'ask' || each.do === 'renew') {
          for (let unit = 1; unit <= each.units; unit += 1) {
            const token = main.borrow(unit)
            if (token === undefined) continue
            tokens.push({ token, askedMs: nowMs })
            if (each.do === 'renew') branch.lend(token, 0)
          }
        } else if (each.do === 'lend') {
          const found = tokens[tokens.length - 1 - each.at]
          if (found !== undefined) branch.lend(found.token, nowMs - found.askedMs)
        } else if (each.do === 'giveBack') {
          const units = each.units.map((unit) => ({ product: 4_000, unit }))
          branch.command({ op: 'site.giveBack', units, all: false, returns: 0, calendarMs: 0 })
          reports.push(branch.report())
        } else if (each.do === 'report') {
          const isLate = each.at > 0 && reports.length >= each.at
          if (tell(main, branch, isLate ? reports[reports.length - each.at]! : branch.report())) isOld = false
        } else if (each.do === 'backup') backup = [...branch.ledger.rows()]
        else {
          branch.restore(backup ?? [...branch.ledger.rows()])
          isOld = backup !== undefined
          // What was on its way from the old one ends with it.
          reports.length = 0
        }
        if (isOld) continue
        const lent = branch.pool().total
        most = Math.max(most, lent)
        const free = main.pool().available
        if (free + lent > UNITS) throw new Error(`${free} free at the center, and ${lent} lent of ${UNITS}`)
      }
    }),
    {
      numRuns: Number(process.env.TRANCA_RUNS ?? 100),
      verbose: 1,
      seed: testSeed(),
    },
  )
  t.ok(most >= 3, `the site had up to ${most} units`)
})
