import {
  addressOf,
  Cluster,
  Dongles,
  type Flight,
  type Member,
  messageOf,
  Panel,
  unitsInForce,
  World,
} from '@tranca/simulator'
import { Random } from '@tranca/tool'
import { Erp } from './erp.ts'
import { installLicense } from './license.ts'
import { Reporter } from './reporter.ts'
import type { MemberState, Message, Report, SceneState } from './state.ts'

export const memberIds = [1, 2, 3] as const

/** Wires between towns, so that a message can be seen on its way. */
const latencyMs = [35, 55] as const
/** A message that arrived stays in the list for so long: somebody may draw it. */
const flightsMax = 200
const never = Number.POSITIVE_INFINITY

/**
 * Three members, and an ERP that works with them: the code that ships, in virtual time. Whoever has the scene breaks
 * things.
 */
export class Scene {
  readonly #world: World
  readonly #cluster: Cluster
  readonly #dongles: Dongles
  readonly #panel: Panel
  readonly #erp: Erp
  readonly #reporter: Reporter
  readonly #cut = new Set<string>()
  #flights: Message[] = []
  #flightsSeen = 0
  #isRunning = false

  constructor(seed: number, onReport: (report: Report) => void) {
    const random = new Random(seed)
    const calm = { lose: 0, double: 0, delay: 0, delayMs: 0 }
    this.#world = new World(
      random,
      { latencyMs, spikeMs: 0, spikeChance: 0, splitChance: 0, refuseChance: 0, frames: calm },
      undefined,
    )
    const { schedule, network } = this.#world
    this.#dongles = new Dongles(memberIds, () => schedule.nowMs)
    this.#panel = new Panel({
      hardlocks: this.#dongles,
      complain: (checker, reason) => this.#world.complain(checker, reason),
      note: () => undefined,
      contract: unitsInForce,
    })
    this.#cluster = new Cluster(
      this.#world,
      this.#panel,
      {
        founders: memberIds.map((id) => addressOf(id)),
        timing: { heartbeatMs: 100, electionMs: 1_000 },
        checkpoint: { entries: 10_000, size: 1 << 20, keepSize: 1 << 20 },
        segmentSize: 1 << 20,
      },
      { latencyMs: [0.5, 1] },
      { dongles: this.#dongles },
    )
    network.watch = (flight) => this.#see(flight)
    this.#cluster.keepUp()
    this.#reporter = new Reporter(onReport)
    this.#erp = new Erp(this.#world, this.#cluster)
    installLicense(this.#world, this.#cluster).then(
      () => this.#erp.start(),
      (error: unknown) => this.#world.complain('license', (error as Error).message),
    )
  }

  get nowMs(): number {
    return this.#world.schedule.nowMs
  }

  /** Lets virtual time pass. While one call runs, another one does nothing. */
  async runTo(untilMs: number): Promise<void> {
    if (this.#isRunning) return
    this.#isRunning = true
    try {
      await this.#world.schedule.run(() => {
        this.#reporter.look(this.nowMs, this.#members())
        return this.nowMs >= untilMs
      })
    } finally {
      this.#isRunning = false
    }
  }

  kill(id: number): void {
    const member = this.#member(id)
    member.restartMs = never
    member.crash({ machine: true })
    this.#say({ kind: 'killed', member: id })
  }

  start(id: number): void {
    this.#member(id).restartMs = 0
    this.#say({ kind: 'started', member: id })
  }

  cut(a: number, b: number): void {
    if (this.#cut.has(wire(a, b))) return
    this.#cut.add(wire(a, b))
    for (const [from, to] of this.#ways(a, b)) this.#world.network.shut(from, to)
    this.#say({ kind: 'cut', member: a, other: b })
  }

  join(a: number, b: number): void {
    if (!this.#cut.delete(wire(a, b))) return
    for (const [from, to] of this.#ways(a, b)) this.#world.network.open(from, to)
    this.#say({ kind: 'joined', member: a, other: b })
  }

  pull(id: number): void {
    this.#dongles.change(this.#dongles.all[id - 1]!, { at: undefined })
    this.#say({ kind: 'pulled', member: id })
  }

  plug(id: number): void {
    this.#dongles.change(this.#dongles.all[id - 1]!, { at: id })
    this.#say({ kind: 'plugged', member: id })
  }

  /** All that was broken works again. */
  heal(): void {
    for (const { id, isOn, hasHardlock } of this.#members()) {
      if (!isOn) this.start(id)
      if (!hasHardlock) this.plug(id)
    }
    for (const name of [...this.#cut]) {
      const [a, b] = name.split('-').map(Number)
      this.join(a!, b!)
    }
  }

  get state(): SceneState {
    const { nowMs } = this
    this.#flights = this.#flights.filter(({ dueMs }) => dueMs > nowMs)
    const { violation } = this.#world
    return {
      nowMs,
      leader: this.#cluster.leader?.id,
      members: this.#members(),
      cut: this.#cut,
      messages: this.#flights,
      erp: this.#erp.state,
      checked: this.#panel.agreement.last,
      violation: violation && `${violation.checker}: ${violation.reason}`,
    }
  }

  #members(): MemberState[] {
    return this.#cluster.members.map((member) => {
      const { replica } = member
      return {
        id: member.id,
        isOn: member.status !== 'off' || member.restartMs !== never,
        role: replica?.raft.role ?? 'follower',
        isServing: member.isServing,
        term: replica?.raft.term ?? 0,
        lastIndex: replica?.raft.lastIndex ?? 0,
        commit: replica?.raft.commit ?? 0,
        hasHardlock: this.#dongles.serves(member.id),
      }
    })
  }

  #member(id: number): Member {
    return this.#cluster.members[id - 1]!
  }

  #ways(a: number, b: number) {
    const [one, other] = [this.#member(a).host, this.#member(b).host]
    return [
      [one, other],
      [other, one],
    ] as const
  }

  #see({ from, to, bytes, sentMs, dueMs }: Flight): void {
    const kind = from.name.startsWith('n') && to.name.startsWith('n') ? messageOf(bytes) : 'client'
    const id = ++this.#flightsSeen
    if (this.#flights.length < flightsMax)
      this.#flights.push({ id, from: from.name, to: to.name, kind, size: bytes.length, sentMs, dueMs })
  }

  #say(what: Omit<Report, 'atMs'>): void {
    this.#reporter.say({ ...what, atMs: this.nowMs })
  }
}

export function wire(a: number, b: number): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`
}
