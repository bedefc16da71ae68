// What a small tenant notices of its neighbors.

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, RefusedError, type Session } from '@tranca/client'
import { pagesOf } from '@tranca/client/internal'
import { Histogram } from '@tranca/drill/internal'
import type { OwnTarget } from '../measure/cluster.ts'
import { drawFromEach, openTenant, SPEC, tranca } from './provider.ts'

const PAUSE_MS = 10
const BLOCK = 500
const POLL_MS = 200

export interface Phase {
  readonly name: string
  readonly seconds: number
  /** Of one invoice: a number is reserved and confirmed. */
  readonly p99Ms: number
  readonly worstMs: number
  readonly refusals: number
  readonly elections: number
}

/** The small tenant posts one invoice after the other during `work`. */
export async function measurePhase(
  name: string,
  small: Session,
  admin: Admin,
  work: () => Promise<unknown>,
): Promise<Phase> {
  const term = async (): Promise<number> => (await admin.request({ op: 'status' })).status.term
  const invoices = small.owner('clerk').sequence('nf', { spec: SPEC })
  const [termBefore, beganMs] = [await term(), performance.now()]
  const times = new Histogram()
  let refusals = 0
  let isOver = false
  const post = async (): Promise<void> => {
    for (; !isOver; await delay(PAUSE_MS)) {
      const sinceMs = performance.now()
      try {
        await (await invoices.reserve()).confirm()
        times.record(performance.now() - sinceMs)
      } catch (error) {
        if (!(error instanceof RefusedError)) throw error
        refusals += 1
      }
    }
  }
  const end = (): void => {
    isOver = true
  }
  await Promise.all([post(), work().finally(end)])
  const { p99Ms, maxMs } = times.quantiles()
  return {
    name,
    seconds: (performance.now() - beganMs) / 1_000,
    p99Ms,
    worstMs: maxMs,
    refusals,
    elections: (await term()) - termBefore,
  }
}

/** What a neighbor does, in this order. `scale` 1 is 100,000 open numbers and 60,000 names. */
export function neighborsWork(
  target: OwnTarget,
  admin: Admin,
  scale: number,
): Record<string, () => Promise<unknown>> {
  const [utility, wild] = ['utility', 'wild']
  const blocks = (100_000 * scale) / BLOCK
  let billing: Session
  return {
    async 'billing run'() {
      billing = await openTenant(target, utility)
      const scope = { company: '01', branch: '01' }
      for (let block = 0; block < blocks; block += 1)
        await billing.request({
          op: 'sequence.reserve',
          owner: 'run',
          name: 'bill',
          scope,
          spec: SPEC,
          database: 1,
          count: BLOCK,
        })
    },
    async 'its crash'() {
      await tranca(target, ['session', 'end', String(billing.id), '--reason', 'the billing run has crashed'])
      const inDoubt = async (): Promise<number | undefined> =>
        (await admin.request({ op: 'sequence.list', namespace: utility })).sequences[0]?.inDoubt
      while ((await inDoubt()) !== blocks * BLOCK) await delay(POLL_MS)
      await billing.close()
    },
    async 'its restart'() {
      const session = await openTenant(target, utility)
      // As a client library looks for the numbers that its database must settle.
      let count = 0
      for await (const { numbers } of pagesOf(session, {
        op: 'sequence.inDoubt',
        namespace: '',
        prefix: '',
        database: 1,
        reserved: true,
      }))
        count += numbers.length
      if (count !== blocks * BLOCK) throw new Error(`${count} numbers are in doubt`)
      await session.close()
    },
    async 'runaway names'() {
      const session = await openTenant(target, wild)
      await drawFromEach(session, 60_000 * scale, (at) => ({ name: `item-of-order-${at}`, branch: '01' }))
      await session.close()
    },
    async removal() {
      const records = join(target.cluster.directory, `${wild}.jsonl`)
      await tranca(target, ['namespace', 'remove', wild, '--records', records, '--yes'])
      rmSync(records)
    },
  }
}
