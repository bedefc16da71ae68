import type { RequestOf, ResultOf, SequenceSpec } from '@tranca/client'
import type { Random } from '@tranca/tool'

export type TaskOperation =
  | 'lock.acquire'
  | 'lock.release'
  | 'sequence.next'
  | 'sequence.reserve'
  | 'sequence.confirm'
  | 'license.checkout'
  | 'license.checkin'

export type TaskRequest = { [N in TaskOperation]: RequestOf<N> }[TaskOperation]

/** The context of one task: the simulated user, and the sequences, locks and product that the task uses. */
export interface TaskClient {
  readonly owner: string
  /** The name of the fast sequence, which may have gaps. `gapless` is the name of the gapless one. */
  readonly fast: string
  readonly gapless: string
  readonly product: number
  /** The number of locks for which the clients compete. */
  readonly locks: number
  readonly lockWaitMs: number
  readonly random: Random
  /**
   * A load task calls this function after it has acquired its lock or license, and releases that lock or license only
   * when the returned promise has settled.
   */
  readonly hold?: () => Promise<void>
  perform<N extends TaskOperation>(request: RequestOf<N>): Promise<ResultOf<N>>
}

/** The user name under which `tranca drill` takes its license. */
export const LICENSE_USER = 'tranca-drill'

export const SCOPE = { company: '', branch: '' } as const

const spec = {
  digits: 'decimal',
  width: 10,
  prefix: '',
  start: '0000000001',
  reset: 'never',
  utcOffsetMinutes: 0,
  reservationTtlMs: 0,
  warnBelow: 0,
} as const

export const sequenceSpecs = {
  fast: { kind: 'fast', ...spec },
  gapless: { kind: 'gapless', ...spec },
} as const satisfies Readonly<Record<string, SequenceSpec>>

/** Returns a number as the drill's sequences write it, padded with zeros. */
export function numberText(number: number): string {
  return String(number).padStart(spec.width, '0')
}

export function lockName(number: number): string {
  return `job-${number}`
}

/** Returns the request fields that say who asks for which license. The cluster's license rules decide by them. */
export function licenseFields(owner: string, product: number) {
  return { owner, feature: '', product, user: owner, group: '01', company: '', host: '', units: 1 }
}

/** The tasks that a load generator can run. If a request fails, the task rejects with the client library's error. */
export const tasks = {
  async lock({ owner, random, locks, lockWaitMs: waitMs, hold, perform }: TaskClient): Promise<void> {
    const name = lockName(random.integer(0, locks - 1))
    const wanted = [{ name, mode: 'exclusive' as const }]
    const { token } = await perform<'lock.acquire'>({
      op: 'lock.acquire',
      owner,
      locks: wanted,
      waitMs,
      priority: 0,
    })
    try {
      if (hold !== undefined) await hold()
    } finally {
      await perform<'lock.release'>({ op: 'lock.release', owner, names: [name], token })
    }
  },

  /** Posts a whole invoice in four requests: it takes a lock, reserves and confirms a number, and releases the lock. */
  invoice(client: TaskClient): Promise<void> {
    return tasks.lock({ ...client, hold: () => tasks.gapless(client) })
  },

  async next({ owner, fast: name, perform }: TaskClient): Promise<void> {
    await perform<'sequence.next'>({ op: 'sequence.next', owner, name, scope: SCOPE, count: 1 })
  },

  async gapless({ owner, gapless: name, perform }: TaskClient): Promise<void> {
    const { value } = await perform<'sequence.reserve'>({ op: 'sequence.reserve', owner, name, scope: SCOPE })
    await perform<'sequence.confirm'>({ op: 'sequence.confirm', owner, name, scope: SCOPE, value })
  },

  async license({ owner, product, hold, perform }: TaskClient): Promise<void> {
    const { grant } = await perform<'license.checkout'>({
      op: 'license.checkout',
      ...licenseFields(owner, product),
      mode: 'use',
      waitMs: 0,
      priority: 0,
    })
    if (hold !== undefined) await hold()
    await perform<'license.checkin'>({ op: 'license.checkin', owner, grant })
  },
} as const
