import { strict as assert } from 'node:assert'
import { readAcceptedBody } from '@tranca/license-key'
import type { DenialView } from '../contract.ts'
import { byKey, type Table } from '../table.ts'
import { Borrow } from './borrowed.ts'
import { CoolDown } from './cool-down.ts'
import { type DayValue, dayShape } from './day-row.ts'
import { Grant } from './grant.ts'
import { KeyRecord } from './key-record.ts'
import { lend } from './lend.ts'
import type { Licenses } from './licenses.ts'
import type { Pool } from './pool.ts'
import { specOf } from './product-spec.ts'
import {
  type BorrowRow,
  borrowShape,
  type CoolDownRow,
  coolDownShape,
  type DelegatedRow,
  delegatedShape,
  denialShape,
  type GrantRow,
  grantShape,
  type KeyRow,
  keyShape,
  type OverallRow,
  overallShape,
  type PoolRow,
  poolShape,
  type RulesRow,
  type RuleVersionRow,
  rulesShape,
  ruleVersionShape,
  type SeatRow,
  type SiteRow,
  seatShape,
  siteShape,
  type UsageRowValue,
  usageShape,
  type ValidityRow,
  validityShape,
} from './row-shapes.ts'
import { subjectIn } from './rules.ts'
import { Seat } from './seat.ts'
import { Site } from './sites.ts'
import { listEnd } from './timed-grant-ends.ts'

/** The table of installed license keys and emergency keys, in the order in which they were installed. */
export const keyTable: Table<'i', KeyRow> = {
  shape: keyShape,
  order: byKey,
  rows: ({ licenses }) => licenses.validity.keys,
  restore({ licenses: { validity } }, rows) {
    for (const { key, value } of rows) {
      const { body, signature = '', keyId = '', ...view } = value
      const read = body === '' ? undefined : readAcceptedBody(body)
      assert(read?.ok !== false, `the installed key ${view.serial} can be read`)
      const record = new KeyRecord(Number(key), view, { body, signature, keyId }, read?.body)
      validity.restoreKey(record, read?.body)
    }
  },
}

/**
 * The table with two rows: `v/validity` has the validity of the license, and `v/peaks` has the peaks of use over all
 * pools.
 */
export const validityTable: Table<'v', ValidityRow | OverallRow> = {
  shape: (key, value) => (key === 'v/validity' ? validityShape(key, value) : overallShape(key, value)),
  *rows({ licenses: { validity, tally } }) {
    if (validity.exists) yield validity
    if (tally.overall.meter.hour >= 0) yield tally.overall
  },
  restore({ licenses: { validity, tally } }, rows) {
    for (const { value } of rows) {
      if ('calendarMs' in value) validity.restore(value)
      else tally.overall.restore(value)
    }
  },
}

export const delegatedTable: Table<'G', DelegatedRow> = {
  shape: delegatedShape,
  rows: ({ licenses: { delegated } }) => (delegated.exists ? [delegated] : []),
  restore({ licenses: { delegated } }, rows) {
    for (const { value } of rows) delegated.restore(value)
  },
}

export const siteTable: Table<'S', SiteRow> = {
  shape: siteShape,
  rows: ({ licenses: { sites } }) => sites.list(),
  restore({ licenses: { sites } }, rows) {
    for (const { value } of rows) {
      const {
        name,
        cluster,
        returns,
        contactMs,
        shares,
        used,
        leaseMs,
        counters = [],
        conflicts = [],
      } = value
      const site = new Site(name)
      Object.assign(site, { cluster, returns, contactMs, leaseMs, counters, conflicts, stored: true })
      site.namespace = value.namespace
      for (const [product, min, max] of shares) site.shares.set(product, { min, max })
      for (const [product, units] of used) site.used.set(product, units)
      sites.set(site)
    }
  },
}

export const ruleTable: Table<'u', RulesRow> = {
  shape: rulesShape,
  rows: ({ licenses: { book } }) => (book.version > 0 ? [book] : []),
  restore({ licenses: { book } }, rows) {
    for (const { value } of rows) book.restore(value)
  },
}

export const ruleVersionTable: Table<'V', RuleVersionRow> = {
  shape: ruleVersionShape,
  order: byKey,
  rows: ({ licenses: { book } }) => book.versions.all(),
  restore({ licenses: { book } }, rows) {
    for (const { value } of rows) book.versions.restore(value)
  },
}

export const poolTable: Table<'p', PoolRow> = {
  shape: poolShape,
  rows: ({ licenses }) => licenses.catalog.poolList,
  restore({ licenses }, rows, { atEnd }) {
    const { validity, catalog } = licenses
    // Take the settings of each product from the signed license key, and not from the pool's stored row. So an edited
    // row cannot add units.
    const listed = new Map(validity.key?.products.map((product) => [product.id, specOf(product)]))
    for (const { value: row } of rows) {
      const spec = listed.get(row.spec.id)
      const pool = catalog.openPool(spec ?? row.spec, row.installation)
      pool.listed = spec !== undefined
      pool.lastUnit = row.lastUnit
      pool.metric = row.metric
      pool.lapsedMs = row.lapsedMs
      for (const [company, value, atMs, by = ''] of row.metrics ?? []) {
        pool.metrics.set(company, { value, atMs, by })
      }
      for (const { company, ...reporter } of row.reporters ?? [])
        pool.metrics.set(company, { ...pool.metrics.get(company)!, ...reporter })
      pool.peaks.restore(row.peaks)
      pool.stored = true
    }
    if (validity.key !== undefined) catalog.read(validity.key)
    for (const pool of catalog.poolList) licenses.refit(pool)
    atEnd(() => countRestored(licenses))
  },
}

/**
 * Recomputes the counters that depend on the license grants, when the ledger is restored. It must run after all grants
 * have been linked.
 */
function countRestored(licenses: Licenses): void {
  for (const pool of licenses.catalog.poolList) {
    pool.ceiling = Math.max(pool.inForce, pool.used)
    pool.peaks.nowUnits = pool.consumption
    pool.peaks.nowConnections = pool.connections
  }
  for (const grant of licenses.grants.table) listEnd(grant)
  const { overall, units } = licenses.tally
  overall.meter.nowUnits = units
  overall.meter.nowConnections = licenses.grants.table.size
}

export const seatTable: Table<'t', SeatRow> = {
  shape: seatShape,
  order: byKey,
  rows: ({ licenses }) => seatsOf(licenses),
  restore({ licenses }, rows) {
    const resting: { readonly seat: Seat; readonly deadlineMs: number }[] = []
    for (const { key, value: row } of rows) {
      const pool = poolOf(licenses, row.pool)
      const { units, unit, takenMs, sinceMs, accruedMs } = row
      const subject = subjectIn(row)
      const seat = new Seat(pool, {
        id: Number(key),
        key: row.key,
        subject,
        units,
        unit,
        takenMs,
        sinceMs,
        accruedMs,
      })
      seat.state = row.state
      seat.assigned = row.assigned
      seat.isLease = row.lease
      seat.isUnused = row.unused === true
      seat.assignedBy = row.assignedBy ?? ''
      seat.namespaces = row.namespaces
      seat.feature = row.feature ?? ''
      seat.askedLingerMs = row.askedLingerMs
      seat.restOrder = row.restOrder
      seat.stored = true
      pool.addSeat(seat)
      if (seat.assigned) pool.assigned += 1
      if (seat.state === 'resting') {
        resting.push({ seat, deadlineMs: row.deadlineMs })
        continue
      }
      licenses.tally.count(seat, seat.units)
      if (seat.state !== 'lingering') continue
      pool.lingering += seat.units
      licenses.seats.armLinger(seat, row.deadlineMs)
    }
    resting.sort((a, b) => a.seat.restOrder - b.seat.restOrder)
    for (const { seat, deadlineMs } of resting) {
      seat.pool.addResting(seat)
      licenses.seats.armRest(seat, deadlineMs)
    }
  },
}

/**
 * The table of cool-downs (temporary blocks on consumers after a forced release). The row keys are
 * `o/<pool>\0<consumer>`.
 */
export const coolDownTable: Table<'o', CoolDownRow> = {
  shape: coolDownShape,
  *rows({ licenses }) {
    for (const pool of licenses.catalog.poolList) yield* pool.coolDowns.values()
  },
  restore({ licenses }, rows) {
    for (const { key, value } of rows) {
      const at = key.indexOf('\0')
      const pool = poolOf(licenses, key.slice(0, at))
      const coolDown = new CoolDown(pool, key.slice(at + 1), value.order, value.deadlineMs)
      coolDown.stored = true
      licenses.armCoolDown(coolDown)
    }
  },
}

export const borrowTable: Table<'b', BorrowRow> = {
  shape: borrowShape,
  // Restore loans in the order in which they were made, so that loans that end in the same step end in the same order
  // on all members.
  order: ({ value }) => value.order,
  rows: ({ licenses }) => licenses.borrows.values(),
  restore({ licenses }, rows) {
    const seats = seatsById(licenses)
    for (const { value: row } of rows) {
      const seat = seats.get(row.seat)
      assert(seat !== undefined, `there is no seat ${row.seat}`)
      const borrow = new Borrow(seat, row.order, row)
      borrow.stored = true
      lend(licenses, borrow)
    }
  },
}

export const usageTable: Table<'h', UsageRowValue> = {
  shape: usageShape,
  rows: ({ licenses }) => licenses.usage.all(),
  restore({ licenses: { usage } }, rows) {
    for (const { key, value } of rows) usage.restore(key, value)
  },
}

export const dayTable: Table<'N', DayValue> = {
  shape: dayShape,
  rows: ({ licenses }) => licenses.days.all(),
  restore({ licenses: { days } }, rows) {
    for (const { value } of rows) days.add(value).stored = true
  },
}

export const denialTable: Table<'e', DenialView> = {
  shape: denialShape,
  order: byKey,
  rows: ({ licenses }) => licenses.denials.all(),
  restore({ licenses: { denials } }, rows) {
    for (const { value } of rows) denials.restore(value)
  },
}

export const grantTable: Table<'d', GrantRow> = {
  shape: grantShape,
  rows: ({ licenses }) => licenses.grants.table,
  restore({ licenses }, rows, { ownerOf, link }) {
    const seats = seatsById(licenses)
    for (const { key, value: row } of rows) {
      const { feature, status, units, token, sinceMs, lingerMs, idleMs } = row
      const subject = subjectIn(row)
      const { module, about } = row
      const fields = { subject, feature, status, units, token, sinceMs, lingerMs, idleMs, module, about }
      const pool = poolOf(licenses, row.pool)
      const owner = ownerOf(row.session, row.owner)
      const grant = new Grant(owner, Number(key), pool, seats.get(row.seat), fields)
      grant.renewedMs = row.renewedMs
      grant.worked = row.worked
      grant.lapsedMs = row.lapsedMs
      if (row.taken !== undefined) grant.taken = new Set(row.taken)
      if (row.idleAtMs >= 0) licenses.grants.armIdle(grant, row.idleAtMs)
      grant.stored = true
      link(grant.order, () => licenses.grants.link(grant))
    }
  },
}

function poolOf(licenses: Licenses, id: string): Pool {
  const pool = licenses.catalog.pools.get(id)
  assert(pool !== undefined, `there is no pool ${id}`)
  return pool
}

function* seatsOf(licenses: Licenses): Generator<Seat> {
  for (const pool of licenses.catalog.poolList) {
    for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) yield seat
  }
}

function seatsById(licenses: Licenses): ReadonlyMap<number, Seat> {
  return new Map([...seatsOf(licenses)].map((seat) => [seat.id, seat]))
}
