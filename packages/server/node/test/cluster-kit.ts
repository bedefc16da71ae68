import { type Admin, connect, openAdmin, type Session, type SessionOptions } from '@tranca/client'
import { lastMarkOf, systemClock } from '@tranca/client/internal'
import { featureLevel } from '@tranca/protocol'
import { freePorts } from '@tranca/tool/free-ports'
import { until } from '@tranca/tool/until'
import { type Logger, pino } from 'pino'
import type { Test } from 'tap'
import { type Node, openNode, parseConfig } from '../src/index.ts'
import { Mortal } from './mortal.ts'

export { until }

/** A sequence whose numbers have no gap: 000001, 000002, and so on. */
export const gapless = {
  kind: 'gapless',
  digits: 'decimal',
  width: 6,
  prefix: '',
  start: '000001',
  reset: 'never',
  utcOffsetMinutes: -180,
  reservationTtlMs: 0,
  warnBelow: 0,
} as const

export interface MemberAddress {
  readonly id: number
  readonly name: string
  readonly peer: string
  readonly client: string
}

/** Waits for answers as long as a slow machine may need; by default, an administrator gives up after seconds. */
function patientAdmin(addresses: readonly string[]): Admin {
  const deadlineMs = 60_000
  const admin = openAdmin(addresses, { deadlineMs })
  const ask = admin.ask.bind(admin)
  admin.ask = (address, op, options) => ask(address, op, { deadlineMs, ...options })
  return admin
}

/** Real nodes in this process, on loopback, with their data under a test directory. */
export class TestCluster {
  readonly members: MemberAddress[] = []
  readonly nodes = new Map<number, Node>()
  readonly #mortals = new Map<number, Mortal>()
  /** How far all members' wall clocks are ahead of this machine's. */
  wallOffsetMs = 0
  admin: Admin
  readonly #t: Test
  readonly #directory: string
  readonly #more: object
  readonly #sessions: Session[] = []
  readonly #copies: Node[] = []

  private constructor(t: Test, members: MemberAddress[], more: object, directory = t.testdir()) {
    this.#t = t
    this.#directory = directory
    this.#more = more
    this.members = members
    this.admin = patientAdmin(this.addresses)
  }

  /** What the version can do that nodes are started with from now on. */
  featureLevel = featureLevel
  /** The heaps that members tell from their next start on, by id. */
  readonly heaps = new Map<number, number>()

  static async start(
    t: Test,
    size: number,
    more: object = {},
    options: {
      readonly wallOffsetMs?: number
      readonly directory?: string
      readonly featureLevel?: number
    } = {},
  ): Promise<TestCluster> {
    const cluster = new TestCluster(t, await TestCluster.addresses(size), more, options.directory)
    cluster.wallOffsetMs = options.wallOffsetMs ?? 0
    cluster.featureLevel = options.featureLevel ?? featureLevel
    t.teardown(() => cluster.close())
    await Promise.all(cluster.members.map((member) => cluster.startNode(member.id)))
    await cluster.whenServing()
    return cluster
  }

  /** Nobody is started. */
  static async prepare(t: Test, size: number, directory: string): Promise<TestCluster> {
    const cluster = new TestCluster(t, await TestCluster.addresses(size), {}, directory)
    t.teardown(() => cluster.close())
    return cluster
  }

  static async addresses(size: number, firstId = 1): Promise<MemberAddress[]> {
    const ports = await freePorts(2 * size)
    return Array.from({ length: size }, (_, at) => ({
      id: firstId + at,
      name: `n${firstId + at}`,
      peer: `127.0.0.1:${ports[2 * at]}`,
      client: `127.0.0.1:${ports[2 * at + 1]}`,
    }))
  }

  get addresses(): string[] {
    return this.members.map((member) => member.client)
  }

  dataOf(id: number): string {
    return `${this.#directory}/n${id}`
  }

  configOf(id: number, more: object = {}) {
    return parseConfig(
      JSON.stringify({
        cluster: 'test',
        id,
        data: this.dataOf(id),
        members: this.members,
        timing: { heartbeatMs: 50, electionMs: 1_000 },
        ...this.#more,
        ...more,
      }),
      `${this.#directory}/n${id}.yml`,
    )
  }

  async startNode(id: number, more: object = {}, logger?: Logger): Promise<Node> {
    const level = process.env.TRANCA_LOG ?? 'silent'
    const mortal = new Mortal(() => Date.now() + this.wallOffsetMs)
    const heapBytes = this.heaps.get(id)
    const environment = {
      ...mortal.environment,
      featureLevel: this.featureLevel,
      ...(heapBytes && { heapBytes }),
    }
    const node = await openNode(this.configOf(id, more), { logger: logger ?? pino({ level }), environment })
    this.nodes.set(id, node)
    this.#mortals.set(id, mortal)
    return node
  }

  /** Another process with the id of a member. The test waits for its end, or closes it. */
  async startCopy(id: number, more: object): Promise<Node> {
    const node = await openNode(this.configOf(id, more), {
      logger: pino({ level: process.env.TRANCA_LOG ?? 'silent' }),
    })
    this.#copies.push(node)
    return node
  }

  /** Starts all members again, with these addresses. */
  async restartAt(members: readonly MemberAddress[]): Promise<void> {
    this.members.splice(0, this.members.length, ...members)
    await this.admin.close()
    this.admin = patientAdmin(this.addresses)
    await Promise.all(members.map(({ id }) => this.startNode(id)))
    await this.whenServing()
  }

  async health(id: number) {
    const member = this.members.find((one) => one.id === id)!
    return (await this.admin.ask(member.client, 'health')).health
  }

  async stopNode(id: number): Promise<void> {
    await this.nodes.get(id)?.close()
    this.nodes.delete(id)
  }

  /** As kill -9: nothing is handed over. */
  async crashNode(id: number): Promise<void> {
    this.nodes.delete(id)
    await this.#mortals.get(id)!.kill()
  }

  /** From now on no write to the log of this member ends. */
  hangDisk(id: number): void {
    this.#mortals.get(id)!.hangDisk()
  }

  loseConnections(id: number): void {
    this.#mortals.get(id)!.loseConnections()
  }

  breakDisk(id: number): void {
    this.#mortals.get(id)!.breakDisk()
  }

  async whenServing(): Promise<void> {
    await this.admin.request({ op: 'member.list' })
  }

  async session(
    options: Partial<Pick<SessionOptions, 'auth' | 'client' | 'installation' | 'ttlMs'>> = {},
  ): Promise<Session> {
    const session = await connect({
      addresses: this.addresses,
      namespace: 'production',
      deadlineMs: 60_000,
      client: options.client ?? 'app',
      ...options,
    })
    this.#sessions.push(session)
    return session
  }

  /** From now on the clients of this process are like those of a new one: they remember nothing of the cluster. */
  forgetMark(): void {
    lastMarkOf(systemClock, this.addresses).bytes = undefined
  }

  async status(id: number) {
    const member = this.members.find((one) => one.id === id)!
    return (await this.admin.ask(member.client, 'status')).status
  }

  async leader(): Promise<number> {
    let leader = 0
    await until('a leader that serves', async () => {
      for (const id of this.nodes.keys()) {
        const { role } = await this.status(id)
        const { health } = await this.admin.ask(this.members.find((one) => one.id === id)!.client, 'health')
        if (role === 'leader' && health.leader) leader = id
      }
      return leader !== 0
    })
    return leader
  }

  /** All running nodes have applied the same, and their ledgers are equal. */
  async whenEqual(): Promise<void> {
    await until('all nodes at one index', async () => {
      const reports = await Promise.all([...this.nodes.keys()].map((id) => this.status(id)))
      return reports.every((report) => {
        return report.applied === reports[0]!.applied && report.revision === reports[0]!.revision
      })
    })
  }

  async close(): Promise<void> {
    await Promise.all(this.#sessions.map((session) => session.close({ deadlineMs: 0 }).catch(() => {})))
    await this.admin.close()
    await Promise.all([...this.nodes.values(), ...this.#copies].map((node) => node.close()))
    this.#t.comment('cluster closed')
  }
}

/** The configuration's members, with other addresses for some of them. */
export function moved(members: readonly MemberAddress[], to: readonly MemberAddress[]): MemberAddress[] {
  return members.map((member) => to.find(({ id }) => id === member.id) ?? member)
}

export async function addressesInLedger(cluster: TestCluster): Promise<[number, string][]> {
  const { members } = await cluster.admin.request({ op: 'member.list' })
  return members.map(({ id, peer }) => [id, peer])
}
