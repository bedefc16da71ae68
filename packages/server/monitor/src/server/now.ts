import { setTimeout as pause } from 'node:timers/promises'
import type { Admin, NodeReport, NodeStatus } from '@tranca/client'
import { type Assessment, assess, type Finding, factsOf, sessionsMayLive } from '@tranca/health'
import {
  type AlarmOutline,
  alarmOutlineOf,
  checkBackups,
  isLeaderBehindCut,
  isLeaderSlow,
  joinFacts,
  mayTakeOver,
  outlookOf,
  slowMembers,
  votersOf,
} from '@tranca/health/internal'
import { isCounted, isOverLimit, totalUseOf } from '@tranca/license-key/internal'
import type { MemberGroup } from '../api/places.ts'
import {
  type Attention,
  attentionTo,
  attentionToSilence,
  type Card,
  cardsOf,
  type Translate,
} from './attention.ts'
import { areAllLate } from './late-members.ts'
import { shareOf } from './lists/products.ts'
import { placesOf } from './places.ts'
import type { Aged, Reading } from './reading.ts'
import type { Product, Readings } from './readings.ts'
import type { Shortages } from './shortages.ts'

/** How long an update waits for a reading while no member leads. A longer wait would delay the verdict. */
const UNLED_WAIT_MS = 500

export interface Member {
  readonly id: number
  readonly name: string
  readonly client: string
  readonly peer: string
  readonly isVoter: boolean
  readonly drained: boolean
  /** The member's place, or empty if it has none. */
  readonly place: string
  readonly isWitness: boolean
  readonly isPreferred: boolean
  /** True if the member has answered, or another member reports it as alive. */
  readonly isAlive: boolean
  /** True if the member's answer was late, and no other member reports it as gone. */
  readonly isSlow: boolean
  /** True if the member's vote counts now: it runs, has the data, and its disk finishes writes. */
  readonly isWorking: boolean
  readonly mayTakeOver: boolean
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
export interface Now extends Assessment {
  /** The time of the server. */
  readonly atMs: number
  /** When the licenses were read; older than `atMs` if no leader answers. Undefined: never. */
  readonly licensesMs: number | undefined
  readonly cluster: string
  readonly term: number
  readonly leader: string | undefined
  /** The leader has not answered in time, and no member says that nobody leads. `leader` is the last known one. */
  readonly isSlow: boolean
  /** How long no member has known a leader. */
  readonly withoutLeaderMs: number
  /** True while the cluster has not lacked a leader for so long that clients give up their sessions. */
  readonly sessionsMayLive: boolean
  readonly members: readonly Member[]
  readonly places: readonly MemberGroup[]
  /** The size of a majority. */
  readonly votesNeeded: number
  readonly needsHardlock: boolean
  readonly counts:
    | Pick<NodeStatus, 'sessions' | 'locks' | 'codes' | 'semaphores' | 'sequences' | 'inDoubt' | 'waiting'>
    | undefined
  readonly validity: Awaited<ReturnType<Readings['licenses']['get']>>['value']['validity'] | undefined
  readonly figures: Figures | undefined
  /** The people who cannot work for lack of a license, or undefined if that is not known. */
  readonly shortages: Shortages | undefined
  /** True if the policy keeps no refusals, so that nobody knows who was refused. */
  readonly keepsNoRefusals: boolean
  /** For the menu: counters of sequences, and gaps that are still to be declared. Undefined: not known. */
  readonly numbering: { readonly counters: number | undefined; readonly gapsDue: number | undefined }
  readonly attention: readonly Attention[]
  readonly cards: readonly Card[]
  /** What `tranca doctor` says of the last backup. */
  readonly backup: Finding | undefined
  /** The members that send alarms, and the targets that get them. Undefined if no member answers. */
  readonly alarms: AlarmOutline | undefined
}

/** The update that each open page receives every second. */
export interface PageUpdate extends Now {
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
  /** The start of the hour in which the peak occurred. */
  readonly peakHourMs: number
  /** The product of production that has the largest part of its units in use. */
  readonly fullest: Pick<Product, 'product' | 'name' | 'used' | 'total'> | undefined
  /** People who were refused today. Absent: not known. */
  readonly refused?: number
  readonly refusedBy?: Readonly<Record<string, number>>
}

/** Builds the state that the pages show, and tracks how long the cluster has had no leader. */
export class Watch {
  readonly #readings: Readings
  readonly #translate: Translate | undefined
  /** The moment, on a monotonic clock, and the term in which the cluster was first seen without a leader. */
  #lost: { readonly sinceMs: number; readonly term: number } | undefined
  #leader: string | undefined
  /** The last known facts about the cluster. The pages show them while no member answers. */
  #known: Pick<Now, 'cluster' | 'term' | 'members' | 'votesNeeded' | 'needsHardlock'> = {
    cluster: '',
    term: 0,
    members: [],
    votesNeeded: 1,
    needsHardlock: false,
  }

  constructor(readings: Readings, translate?: Translate) {
    this.#readings = readings
    this.#translate = translate
  }

  async look(admin: Admin): Promise<Now> {
    const readings = this.#readings
    const nodes = await readings.nodes.get(admin)
    const isLed = nodes.value.some((report) => report.ok && report.status.role === 'leader')
    const ifLed = <T>(reading: Reading<T>) => {
      const read = reading.get(admin).catch(() => undefined)
      return isLed ? read : Promise.race([read, pause(UNLED_WAIT_MS, reading.last, { ref: false })])
    }
    const [machines, licenses, today, refused, shortages, read] = await Promise.all([
      readings.machines.get(admin),
      ifLed(readings.licenses),
      ifLed(readings.today),
      readings.isTenant ? undefined : ifLed(readings.refusedToday),
      ifLed(readings.shortages),
      Promise.all(
        [...readings.facts].map(async ([name, reading]) => ({ name, reading, aged: await ifLed(reading) })),
      ),
    ])
    const reports = nodes.value.flatMap((report) => (report.ok ? [report.status] : []))
    const best = reports.toSorted(
      (a, b) => b.term - a.term || Number(b.role === 'leader') - Number(a.role === 'leader'),
    )[0]
    const leading = reports.find(({ role, term }) => role === 'leader' && term === best?.term)
    const hasNumbering = read.some(({ aged }) => aged?.value.numbering)
    const counters = hasNumbering ? best?.counters : undefined
    const atMs = Date.now()
    const facts = factsOf(nodes.value, machines.value)
    const isSlow =
      facts === undefined
        ? areAllLate(nodes.value) && this.#lost === undefined
        : isLeaderSlow(facts) || isLeaderBehindCut(facts)
    if (best === undefined) {
      const members = this.#known.members.map((member) => ({
        ...member,
        isAlive: isSlow && member.isAlive,
        isSlow: isSlow && member.isAlive,
        isWorking: isSlow && member.isWorking,
        mayTakeOver: isSlow && member.mayTakeOver,
      }))
      this.#known = { ...this.#known, members }
    } else {
      const members = membersOf(nodes.value, leading ?? best, facts ? slowMembers(facts) : [])
      const needsHardlock = reports.some(({ hardlock }) => hardlock !== undefined)
      const votesNeeded = outlookOf(votersOf(leading ?? best)).needed
      this.#known = { cluster: best.cluster, term: best.term, members, votesNeeded, needsHardlock }
    }
    const { members, term } = this.#known
    if (!isSlow) this.#leader = leading?.name
    else if (best !== undefined)
      this.#leader = members.find(({ id }) => id === facts?.best.leader?.node)?.name
    const nowMs = performance.now()
    if (leading !== undefined || isSlow) this.#lost = undefined
    // A later term starts a new outage, because another member may have led while no page was open.
    else if (this.#lost === undefined || term > this.#lost.term) this.#lost = { sinceMs: nowMs, term }
    // Outdated figures are shown only while there is no leader, when the page marks them as the last known ones.
    const known = <T>(aged: Aged<T> | undefined) =>
      aged?.isOutdated && this.#lost === undefined ? undefined : aged?.value
    const counted = known(licenses)?.products
    const keepsNoRefusals = today?.value.keepsNothing === true
    // The count of refusals may be older than the shortages. "Nobody was refused" must not be shown beside refused
    // people.
    const isBehind = refused?.value.refused === 0 && (known(shortages)?.people ?? 0) > 0
    const answers = new Map(
      read.filter(({ reading }) => !reading.isDeniedTo(admin)).map(({ aged, name }) => [name, known(aged)]),
    )
    const shown = joinFacts(nodes.value, { members: machines.value, answers }, atMs)
    const numbering = answers.get('numbering')?.numbering
    const attention =
      shown === undefined ? attentionToSilence(members, isSlow) : attentionTo(shown, this.#translate)
    const { verdict, worstFinding } = assess(shown)
    // The members' own figure counts too, because they also know the time in which no page was open.
    const withoutLeaderMs =
      this.#lost === undefined
        ? 0
        : Math.max(nowMs - this.#lost.sinceMs, atMs - (verdict.locks.sinceMs ?? atMs))
    return {
      atMs,
      licensesMs: licenses?.atMs,
      leader: this.#leader,
      isSlow,
      withoutLeaderMs,
      sessionsMayLive: sessionsMayLive(withoutLeaderMs),
      ...this.#known,
      places: placesOf(members, shown),
      counts: (leading ?? best) && countsOf((leading ?? best)!),
      validity: licenses?.value.validity,
      figures: counted && {
        ...figuresOf(counted, today?.value),
        ...(!isBehind && !keepsNoRefusals && known(refused)),
      },
      shortages: keepsNoRefusals ? undefined : known(shortages),
      keepsNoRefusals,
      numbering: { counters: numbering && counters, gapsDue: numbering?.gapsDue?.count },
      attention,
      cards: cardsOf(attention),
      verdict,
      worstFinding,
      backup: shown && checkBackups(shown)[0],
      alarms: shown && alarmOutlineOf(shown),
    }
  }
}

function countsOf({ sessions, locks, codes, semaphores, sequences, inDoubt, waiting }: NodeStatus) {
  return { sessions, locks, codes, semaphores, sequences, inDoubt, waiting }
}

function membersOf(
  reports: readonly NodeReport[],
  view: NodeStatus,
  slow: readonly number[],
): readonly Member[] {
  const own = new Map(reports.flatMap((report) => (report.ok ? [[report.status.node, report.status]] : [])))
  const members = view.members.map((member) => ({
    ...member,
    alive: own.has(member.id) || member.alive || slow.includes(member.id),
  }))
  // A leader knows which members it reaches. Without a leader, all members that are alive count.
  const voters = votersOf(view.role === 'leader' ? view : { ...view, members })
  return members
    .map((member) => {
      const voter = voters.find(({ id }) => id === member.id)
      const status = own.get(member.id)
      const proof = view.hardlock?.members.find(({ id }) => id === member.id)
      return {
        id: member.id,
        name: member.name,
        client: member.client,
        peer: member.peer,
        isVoter: member.role === 'voter',
        drained: member.drained,
        place: member.place ?? '',
        isWitness: member.witness === true,
        isPreferred: member.preferred === true,
        isAlive: member.alive,
        isSlow: slow.includes(member.id),
        isWorking: voter?.isWorking ?? false,
        mayTakeOver: voter !== undefined && mayTakeOver(voter),
        state: member.hungMs === undefined ? (member.state ?? '') : 'diskHangs',
        lag: member.id === view.node && view.role === 'leader' ? 0 : member.lag,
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

/**
 * Sums up the products that count people or machines. Enabling products have no units, and metrics count other things.
 */
function figuresOf(
  all: readonly Product[],
  today: Awaited<ReturnType<Readings['today']['get']>>['value'] | undefined,
): Figures {
  const counted = all.filter(({ nature, installation }) => installation === 'production' && isCounted(nature))
  const sum = (of: (product: Product) => number) => counted.reduce((total, product) => total + of(product), 0)
  const peak = today?.hours.toSorted((a, b) => b.peak - a.peak)[0]
  const [fullest] = counted
    .filter((product) => product.total > 0 || isOverLimit(product))
    .toSorted((a, b) => shareOf(b) - shareOf(a) || b.total - a.total)
  const { units: used, connections } = totalUseOf(all)
  return {
    used,
    total: sum((product) => product.total),
    products: counted.filter(({ total }) => total > 0).length,
    connections,
    queued: all.reduce((total, { queued }) => total + queued, 0),
    peak: Math.max(peak?.peak ?? 0, used),
    peakHourMs: peak === undefined ? 0 : Date.parse(peak.key),
    fullest: fullest && {
      product: fullest.product,
      name: fullest.name,
      used: fullest.used,
      total: fullest.total,
    },
  }
}
