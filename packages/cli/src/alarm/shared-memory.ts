import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, type NodeReport, TrancaError } from '@tranca/client'
import { limits } from '@tranca/protocol'
import { type Memory, merged, type Receipt } from './memory.ts'
import { parseMemory, textOf } from './saved-memory.ts'

/**
 * How long an alarm job waits for its turn before it sends anyway.
 * That is enough for two other jobs to time out on a dead mail server.
 */
const TURN_WAIT_MS = 40_000
const POLL_MS = 250
/** The age after which the troubles in another job's report no longer count as current. */
const WITNESS_MS = 150_000

/** The summary of an alarm job's settings that the members keep for `doctor`. */
export interface JobFacts {
  readonly member: number
  readonly targets: number
  readonly digest?: string
  readonly receivers?: readonly string[]
}

/** The connection to the cluster, and the result of asking each member for its status. */
export interface Nodes {
  readonly admin: Admin
  readonly reports: readonly NodeReport[]
}

/** The state of this member's alarm job, merged with that of the other jobs through every member that answers. */
export class SharedMemory {
  #own: Memory = { serial: 0, seen: [], failures: [], receipts: [] }
  #others = new Map<number, { readonly ageMs: number; readonly memory: Memory }>()
  readonly #nodes: Nodes | undefined
  readonly #job: JobFacts

  constructor(nodes: Nodes | undefined, job: JobFacts, saved: readonly Memory[]) {
    this.#nodes = nodes
    this.#job = job
    for (const memory of saved) this.#learn(job.member, 0, memory)
  }

  get own(): Memory {
    return this.#own
  }

  update(change: Partial<Omit<Memory, 'serial'>>): void {
    this.#own = { ...this.#own, ...change, serial: this.#own.serial + 1 }
  }

  /** Returns true if the other member that has found this trouble still finds it. Members may see different things. */
  isWitnessed({ key, witness }: Receipt): boolean {
    const other = this.#others.get(witness)
    return other !== undefined && other.ageMs < WITNESS_MS && other.memory.seen.some((one) => one.key === key)
  }

  async fetch(): Promise<void> {
    await this.#exchange({})
  }

  /** Sends the job's state to the members, which ends its turn to send. Returns true if any member has taken it. */
  async publish(): Promise<boolean> {
    return (await this.#exchange({ report: this.#report() })).length > 0
  }

  /** Waits until no other alarm job is sending. The answering member with the lowest id decides whose turn it is. */
  async takeTurn(): Promise<void> {
    const untilMs = performance.now() + TURN_WAIT_MS
    while (performance.now() < untilMs) {
      const [first] = await this.#exchange({ report: this.#report(), wantsTurn: true })
      if (first === undefined || first.turn === this.#job.member) return
      await delay(POLL_MS)
    }
  }

  /**
   * Sends the job's report to each member, and merges the reports that come back.
   * Returns the answers in the order of the members' ids, without those that have failed.
   */
  async #exchange(request: { report?: ReturnType<typeof reportOf>; wantsTurn?: boolean }) {
    if (this.#nodes === undefined) return []
    const { admin, reports } = this.#nodes
    const asked = reports
      .flatMap((report) => (report.ok ? [report] : []))
      .toSorted((one, other) => one.status.node - other.status.node)
      .map(({ address }) =>
        admin.ask<'node.alarms'>(address, { op: 'node.alarms', ...request }).catch((error: unknown) => {
          if (error instanceof TrancaError) return undefined
          throw error
        }),
      )
    const answers = (await Promise.all(asked)).filter((answer) => answer !== undefined)
    const all = answers.flatMap(({ reports }) => reports).toSorted((one, other) => other.ageMs - one.ageMs)
    for (const { ageMs, member, memory: text } of all) {
      const memory = parseMemory(text)
      if (memory !== undefined) this.#learn(member, ageMs, memory)
    }
    return answers
  }

  #learn(member: number, ageMs: number, memory: Memory): void {
    const isOwn = member === this.#job.member
    if (!isOwn) this.#others.set(member, { ageMs, memory })
    const isNewer = isOwn && (memory.serial > this.#own.serial || this.#own.serial === 0)
    const receipts = merged([...this.#own.receipts, ...memory.receipts])
    this.#own = { ...(isNewer ? memory : this.#own), receipts }
  }

  #report() {
    return reportOf(this.#job, this.#own)
  }
}

function reportOf(job: JobFacts, memory: Memory) {
  const failures = memory.failures.map(({ address, kind, reason }) => ({ kind, address, reason }))
  return { ...job, failures, memory: textOf(fitted(memory)) }
}

/** Drops the oldest entries until the job's state fits into a report. Another member may send their alarms again. */
function fitted(memory: Memory): Memory {
  if (Buffer.byteLength(textOf(memory)) <= limits.alarmMemorySizeMax) return memory
  const shorter = <T>(items: readonly T[]) => items.slice(Math.ceil(items.length / 10))
  return fitted({ ...memory, seen: shorter(memory.seen), receipts: shorter(memory.receipts) })
}
