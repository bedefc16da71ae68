// The rare actions in the recorded logs: corrections, clones, removals, sites and work in steps.
import type { CommandName, FieldsOf, ResultOf } from '@tranca/protocol'
import type { Random } from '@tranca/tool'
import { GAPLESS, SCOPE } from '../kit.ts'
import type { Recorder } from './recorder.ts'

export interface Erp {
  readonly log: Recorder
  readonly random: Random
  ask<N extends CommandName>(op: N, fields: FieldsOf<N>): ResultOf<N> | undefined
  /** A number at this distance from the last one of the counter. */
  near(name: string, distance: number): string
  tableKey(name: string): string
}

const reason = 'compared with the documents'
const spec = GAPLESS

export function rareActions(erp: Erp): [weight: number, act: () => unknown][] {
  return [
    [5, () => correct(erp)],
    [2, () => dismissClaim(erp)],
    [1, () => useClone(erp)],
    [2, () => removeSequence(erp)],
    [2, () => reportFromSite(erp)],
  ]
}

/** The log ends while the numbers of a released owner come back in steps. */
export function beginLongWork({ ask }: Erp): void {
  const batch = { owner: 'billing', name: 'bill', scope: SCOPE, spec }
  for (let turn = 0; turn < 5; turn++) ask('sequence.reserve', { ...batch, count: 500 })
  ask('owner.release', { owner: batch.owner })
}

function correct({ ask, near, random }: Erp): void {
  const counter = { name: 'nf', scope: SCOPE }
  const distance = random.integer(-9, 3)
  const range = { from: near('nf', distance - random.below(4)), to: near('nf', distance) }
  random.pick<() => unknown>([
    () => ask('sequence.documented', { ...counter, ranges: [range], repair: random.chance(0.5) }),
    () => ask('sequence.expect', { name: 'nf', floors: [{ scope: SCOPE, value: range.to }], reason }),
    () => ask('sequence.declareLost', { ...counter, ...range, owner: 'u', reason, replace: true }),
    () => ask('sequence.accept', { owner: 'u', name: '', reason, everywhere: true }),
    () => ask('sequence.configure', { name: 'nf', dismissWarnings: true }),
  ])()
}

function dismissClaim({ ask, near, tableKey }: Erp): void {
  const claim = { counter: tableKey('order'), value: near('order', 5_000) }
  ask('sequence.checkTable', { database: 7, committed: [claim], address: 'db:5432', catalog: 'erp' })
  ask('sequence.acceptDatabase', { database: 7, reason, dismiss: claim })
}

function useClone({ log, random }: Erp): void {
  if (random.chance(0.3)) log.duty({ op: 'cluster.cutOff' })
  log.duty({ op: 'cluster.copyUsed', client: 'pc', startMs: log.replay.ledger.wallMs, index: 900 })
}

function removeSequence({ ask, log, random }: Erp): void {
  log.duty({ op: 'memory.measured', heapBytes: 2 ** 31 })
  const name = `item-${random.below(3)}`
  ask('sequence.next', { owner: 'u', name, scope: SCOPE, spec: { ...spec, kind: 'fast' } })
  const selection = { name: random.pick([name, 'item-*']), isTenant: false }
  const closed = ask('sequence.close', { ...selection, reuse: random.chance(0.5) })
  if (closed !== undefined) ask('sequence.remove', { ...selection, ...closed, digest: 'ab'.repeat(32) })
}

/** The site issues numbers of a divided sequence, inside and outside its range. */
function reportFromSite({ ask, random }: Erp): void {
  const site = 'curitiba'
  const counter = { name: 'cte', scope: SCOPE }
  const given = { from: '500001', to: '600000' }
  const range = {
    ...given,
    prefix: '',
    validFrom: '0000-01-01',
    validUntil: '9999-12-31',
    attachment: '',
    site,
  }
  ask('site.add', { site, replace: false })
  ask('sequence.authorize', { ...counter, owner: 'u', spec, ranges: [range], reason })
  const drawn = ask('sequence.reserve', { ...counter, owner: 'u' })
  if (drawn !== undefined) ask('sequence.confirm', { ...counter, owner: 'u', value: drawn.value })
  const from = random.pick(['000001', '400001', given.from])
  const last = `${from.slice(0, -1)}${random.integer(1, 9)}`
  const name = { namespace: 'erp', name: counter.name, ...SCOPE }
  ask('site.report', {
    site,
    cluster: '1-ab',
    returns: 0,
    used: [],
    returned: [],
    leaseMs: 3_600_000,
    issued: { ranges: [{ ...name, ...given }], counters: [{ ...name, last, spans: [{ from, to: last }] }] },
  })
}
