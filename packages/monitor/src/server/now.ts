import type { Admin, NodeReport, NodeStatus } from '@tranca/client'
import type { GapsDue } from './gap-filing.ts'
import { shareOf } from './lists/sequences.ts'
import type { Counter } from './names.ts'
import type { Reading } from './reading.ts'
import type { Product, Readings } from './readings.ts'

/** What needs somebody's attention. The page has the words. */
export type Attention = { readonly level: 'bad' | 'warn' | 'info' } & (
  | { readonly kind: 'validity'; readonly state: string; readonly validUntil: string }
  /** The vendor's service did not confirm the key. */
  | { readonly kind: 'validation'; readonly cause: string; readonly reason: string; readonly nextMs: number }
  | {
      readonly kind: 'full' | 'near'
      readonly product: number
      readonly name: string
      readonly used: number
      readonly total: number
      readonly queued: number
    }
  | { readonly kind: 'gone' | 'drained' | 'lagging' | 'cannotLead'; readonly member: string }
  | { readonly kind: 'address'; readonly member: string; readonly address: string; readonly state: string }
  | { readonly kind: 'restored' | 'inDoubt' | 'unsettled' | 'issuedTwice'; readonly count: number }
  | { readonly kind: 'sequence'; readonly name: string; readonly percent: number; readonly left: number }
  | { readonly kind: 'gaps'; readonly count: number; readonly overdue: number; readonly nextMs: number }
  /** There are too many to name each. */
  | { readonly kind: 'moreProducts' | 'moreSequences'; readonly count: number }
)

export interface Member {
  readonly id: number
  readonly name: string
  readonly client: string
  readonly peer: string
  readonly isVoter: boolean
  readonly drained: boolean
  /** Undefined: nobody asked answered for it. */
  readonly isAlive: boolean
  readonly state: string
  readonly lag: number | undefined
  readonly version: string
  readonly uptimeMs: number | undefined
  readonly syncMs: number | undefined
  readonly hardlock:
    | { readonly serial: string; readonly mayLead: boolean; readonly agoMs: number }
    | undefined
  readonly address:
    | {
        readonly address: string
        readonly interface: string
        readonly state: string
        readonly sinceMs: number
      }
    | undefined
}

/** The state of the service, for the header, the overview and the page of the cluster. */
export interface Now {
  /** The time of the server. */
  readonly atMs: number
  /** When the licenses were read; older than `atMs` if no leader answers. Undefined: never. */
  readonly licensesMs: number | undefined
  readonly cluster: string
  readonly term: number
  readonly leader: string | undefined
  /** How long no member has known a leader. */
  readonly withoutLeaderMs: number
  readonly members: readonly Member[]
  readonly needsHardlock: boolean
  readonly counts:
    | Pick<NodeStatus, 'sessions' | 'locks' | 'codes' | 'semaphores' | 'sequences' | 'inDoubt' | 'waiting'>
    | undefined
  readonly validity: Awaited<ReturnType<Readings['licenses']['get']>>['value']['validity'] | undefined
  readonly figures: Figures | undefined
  /** For the menu: counters of sequences, and gaps that are still to be declared. */
  readonly numbering: { readonly counters: number; readonly gapsDue: number }
  readonly attention: readonly Attention[]
}

/** What each page hears every second. */
export interface Told extends Now {
  /** The build of the pages that this server has: an open tab may have another one. */
  readonly pages: string
}

export interface Figures {
  readonly used: number
  readonly total: number
  readonly products: number
  readonly connections: number
  readonly queued: number
  readonly peak: number
  /** Begin of the hour of the peak. */
  readonly peakHourMs: number
  readonly refused: number
  readonly refusedBy: Readonly<Record<string, number>>
}

const nearShare = 0.95
/** Products, and sequences, that are named one by one. */
const namedMax = 10
const lagMax = 10_000

/** Follows how long there has been no leader: between two looks, the first one counts. */
export class Watch {
  readonly #readings: Readings
  /** Since when, on a clock that only grows, and in which term. */
  #lost: { readonly sinceMs: number; readonly term: number } | undefined
  /** While nobody answers, the pages still say who the members are. */
  #known: Pick<Now, 'cluster' | 'term' | 'members' | 'needsHardlock'> = {
    cluster: '',
    term: 0,
    members: [],
    needsHardlock: false,
  }

  constructor(readings: Readings) {
    this.#readings = readings
  }

  async look(admin: Admin): Promise<Now> {
    const readings = this.#readings
    const seesNames = readings.counters.isOpenTo(admin)
    const ifSeen = async <T>(reading: Reading<T>) =>
      (await seesNames) ? reading.get(admin).catch(() => undefined) : undefined
    const [nodes, licenses, today, counters, due] = await Promise.all([
      readings.nodes.get(admin),
      readings.licenses.get(admin).catch(() => undefined),
      readings.today.get(admin).catch(() => undefined),
      ifSeen(readings.counters),
      ifSeen(readings.due),
    ])
    const reports = nodes.value.flatMap((report) => (report.ok ? [report.status] : []))
    const best = reports.toSorted(
      (a, b) => b.term - a.term || Number(b.role === 'leader') - Number(a.role === 'leader'),
    )[0]
    const leading = reports.find(({ role, term }) => role === 'leader' && term === best?.term)
    const atMs = Date.now()
    if (best === undefined) {
      const members = this.#known.members.map((member) => ({ ...member, isAlive: false }))
      this.#known = { ...this.#known, members }
    } else {
      const members = membersOf(nodes.value, leading ?? best)
      const needsHardlock = reports.some(({ hardlock }) => hardlock !== undefined)
      this.#known = { cluster: best.cluster, term: best.term, members, needsHardlock }
    }
    const { members, term, needsHardlock } = this.#known
    const nowMs = performance.now()
    if (leading !== undefined) this.#lost = undefined
    // Perhaps nobody looked while the next member led: a later term is another outage.
    else if (this.#lost === undefined || term > this.#lost.term) this.#lost = { sinceMs: nowMs, term }
    const products = licenses?.value.products
    return {
      atMs,
      licensesMs: licenses?.atMs,
      leader: leading?.name,
      withoutLeaderMs: this.#lost === undefined ? 0 : nowMs - this.#lost.sinceMs,
      ...this.#known,
      counts: (leading ?? best) && countsOf((leading ?? best)!),
      validity: licenses?.value.validity,
      figures: products && figuresOf(products, today?.value),
      numbering: { counters: counters?.value.length ?? 0, gapsDue: due?.value.count ?? 0 },
      attention: [
        ...attentionToGaps(due?.value),
        ...attentionToKey(licenses?.value.validity, atMs),
        ...attentionToProducts(products ?? []),
        ...attentionToMembers(members, needsHardlock),
        ...((leading?.held ?? 0) > 0
          ? [{ level: 'bad', kind: 'restored', count: leading!.held } as const]
          : []),
        ...attentionToEmergency(leading),
        ...attentionToNumbers(counters?.value ?? [], leading?.inDoubt ?? 0),
      ].toSorted((a, b) => levels[a.level] - levels[b.level]),
    }
  }
}

const levels = { bad: 0, warn: 1, info: 2 } as const

function countsOf({ sessions, locks, codes, semaphores, sequences, inDoubt, waiting }: NodeStatus) {
  return { sessions, locks, codes, semaphores, sequences, inDoubt, waiting }
}

function membersOf(reports: readonly NodeReport[], view: NodeStatus): readonly Member[] {
  const own = new Map(reports.flatMap((report) => (report.ok ? [[report.status.node, report.status]] : [])))
  return view.members
    .map((member) => {
      const status = own.get(member.id)
      const proof = view.hardlock?.members.find(({ id }) => id === member.id)
      return {
        id: member.id,
        name: member.name,
        client: member.client,
        peer: member.peer,
        isVoter: member.role === 'voter',
        drained: member.drained,
        isAlive: status !== undefined || member.alive,
        state: member.state ?? '',
        lag: member.id === view.node ? 0 : member.lag,
        version: status?.version ?? '',
        uptimeMs: status?.uptimeMs,
        syncMs: status?.syncMs,
        hardlock: proof && { serial: proof.serial, mayLead: proof.mayLead, agoMs: proof.agoMs },
        address: status?.virtualAddress && {
          address: status.virtualAddress.address,
          interface: status.virtualAddress.interface,
          state: status.virtualAddress.state,
          sinceMs: status.virtualAddress.sinceMs,
        },
      }
    })
    .toSorted((a, b) => a.id - b.id)
}

/** Products that count people or machines: an enabled feature has no units, and a metric counts something else. */
function figuresOf(
  all: readonly Product[],
  today: Awaited<ReturnType<Readings['today']['get']>>['value'] | undefined,
): Figures {
  const counted = all.filter(
    ({ nature, installation }) =>
      installation === 'production' && nature !== 'enabling' && nature !== 'onDemand',
  )
  const sum = (of: (product: Product) => number) => counted.reduce((total, product) => total + of(product), 0)
  const peak = today?.hours.toSorted((a, b) => b.peak - a.peak)[0]
  const refusedBy: Record<string, number> = {}
  for (const { denials } of today?.hours ?? []) {
    for (const [cause, count] of Object.entries(denials)) refusedBy[cause] = (refusedBy[cause] ?? 0) + count
  }
  const used = sum((product) => product.used)
  return {
    used,
    total: sum((product) => product.total),
    products: counted.filter(({ total }) => total > 0).length,
    connections: all.reduce((total, { inUse, waived, query }) => total + inUse + waived + query, 0),
    queued: all.reduce((total, { queued }) => total + queued, 0),
    peak: Math.max(peak?.peak ?? 0, used),
    peakHourMs: peak === undefined ? 0 : Date.parse(peak.key),
    refused: Object.values(refusedBy).reduce((total, count) => total + count, 0),
    refusedBy,
  }
}

/** So long before its end the renewal of a key should be on its way. */
const renewalMs = 15 * 24 * 3_600_000
const dayMs = 24 * 3_600_000

export function attentionToKey(validity: Now['validity'], nowMs: number): readonly Attention[] {
  if (validity === undefined) return []
  const { state, validUntil, endMs, failure } = validity
  const found: Attention[] = []
  const isInForce = state === 'valid' || state === 'contingency' || state === 'emergency'
  if (!isInForce) found.push({ level: 'bad', kind: 'validity', state, validUntil })
  else if (state !== 'valid' || (endMs > 0 && endMs - nowMs < renewalMs)) {
    found.push({ level: 'warn', kind: 'validity', state, validUntil })
  }
  // The cluster tries again by itself: one bad night is nothing to see.
  if (failure !== undefined && nowMs - failure.sinceMs > dayMs) {
    const { cause, reason, nextMs } = failure
    found.push({ level: 'warn', kind: 'validation', cause, reason, nextMs })
  }
  return found
}

/** The worst ones, and how many others there are. */
function worst(all: readonly Attention[], kind: 'moreProducts' | 'moreSequences'): readonly Attention[] {
  const sorted = all.toSorted((a, b) => levels[a.level] - levels[b.level])
  const count = sorted.length - namedMax
  const next = sorted[namedMax]
  return next === undefined ? sorted : [...sorted.slice(0, namedMax), { level: next.level, kind, count }]
}

function attentionToProducts(products: readonly Product[]): readonly Attention[] {
  const found = products.flatMap(({ product, name, nature, used, total, queued }): Attention[] => {
    // A lease takes all free units at once: they are full by design.
    if (nature === 'enabling' || total === 0 || used / total < nearShare) return []
    const isFull = used >= total
    const level = isFull ? (queued > 0 ? 'bad' : 'warn') : 'info'
    return [{ level, kind: isFull ? 'full' : 'near', product, name, used, total, queued }]
  })
  return worst(found, 'moreProducts')
}

function attentionToEmergency(status: NodeStatus | undefined): readonly Attention[] {
  return (['issuedTwice', 'unsettled'] as const)
    .map((kind) => ({ level: 'bad', kind, count: status?.[kind] ?? 0 }) as const)
    .filter(({ count }) => count > 0)
}

function attentionToNumbers(counters: readonly Counter[], inDoubt: number): readonly Attention[] {
  const full = counters
    .filter((counter) => shareOf(counter) >= nearShare)
    .map((counter): Attention => {
      const { left = 0, scope } = counter
      const percent = Math.floor(shareOf(counter) * 100)
      // The counters of all companies have the name of the sequence.
      const name = [counter.name, scope.company, scope.branch].filter((part) => part !== '').join('/')
      return { level: left === 0 ? 'bad' : 'warn', kind: 'sequence', name, percent, left }
    })
  const shown = worst(full, 'moreSequences')
  return inDoubt > 0 ? [...shown, { level: 'warn', kind: 'inDoubt', count: inDoubt }] : shown
}

const soonMs = 10 * 24 * 3_600_000

/** A tax authority waits for them until the 10th. Before the last days there is no hurry. */
function attentionToGaps(due: GapsDue | undefined): readonly Attention[] {
  if (due === undefined || due.count === 0) return []
  const { count, overdue, nextMs } = due
  const level = overdue > 0 ? 'bad' : nextMs - Date.now() < soonMs ? 'warn' : 'info'
  return [{ level, kind: 'gaps', count, overdue, nextMs }]
}

function attentionToMembers(members: readonly Member[], needsHardlock: boolean): readonly Attention[] {
  return members.flatMap((member): Attention[] => {
    const { name, isAlive, drained, lag = 0, hardlock, address } = member
    if (!isAlive) return [{ level: 'bad', kind: 'gone', member: name }]
    const found: Attention[] = []
    if (drained) found.push({ level: 'warn', kind: 'drained', member: name })
    if (lag > lagMax) found.push({ level: 'warn', kind: 'lagging', member: name })
    if (needsHardlock && member.isVoter && !drained && !hardlock?.mayLead) {
      found.push({ level: 'warn', kind: 'cannotLead', member: name })
    }
    if (address !== undefined && troubled.has(address.state)) {
      found.push({
        level: 'bad',
        kind: 'address',
        member: name,
        address: address.address,
        state: address.state,
      })
    }
    return found
  })
}

const troubled: ReadonlySet<string> = new Set(['lost', 'taken', 'noPermission', 'interfaceDown', 'failed'])
