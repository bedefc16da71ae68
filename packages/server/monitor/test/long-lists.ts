import type { Session } from '@tranca/client'

const atOnce = 2_000
const locksAtOnce = 64

/** Sorted after all others: the only counter with a gap to declare, and the only lock with a queue. */
export const last = { sequence: 'ZZ2.F2_DOC', lock: 'ZZ2/faturamento', waiters: 12 } as const

async function inBatches(count: number, make: (at: number) => Promise<unknown>): Promise<void> {
  for (let from = 0; from < count; from += atOnce) {
    await Promise.all(Array.from({ length: Math.min(atOnce, count - from) }, (_, at) => make(from + at)))
  }
}

/** Makes `count` counters and `count` locks, and then the {@link last} ones. */
export async function fillLists(session: Session, count: number): Promise<void> {
  const spec = { kind: 'gapless', digits: 'decimal', width: 9, prefix: '', start: '000000001' } as const
  const digits = (value: number, width: number) => String(value).padStart(width, '0')
  await inBatches(count, (at) => {
    const scope = { company: '01', branch: digits(at % 100, 4) }
    const name = `T${digits(Math.floor(at / 100), 4)}.DOC`
    return session.request({
      op: 'sequence.ensureAtLeast',
      owner: 'import',
      name,
      scope,
      spec: { ...spec, kind: 'fast' },
      value: '000000001',
      reason: 'taken over',
    })
  })
  await inBatches(Math.ceil(count / locksAtOnce), (batch) => {
    const from = batch * locksAtOnce
    const locks = Array.from({ length: Math.min(locksAtOnce, count - from) }, (_, at) => ({
      name: `SA1/${digits(from + at, 7)}`,
    }))
    return session.request({ op: 'lock.acquire', owner: `u${batch}`, locks })
  })

  const place = { owner: 'fiscal', name: last.sequence, scope: { company: '01', branch: '0101' } }
  const { value } = await session.request({ op: 'sequence.reserve', ...place, spec, ttlMs: 0 })
  await session.request({ op: 'sequence.configure', name: place.name, mustFile: true })
  await session.request({ op: 'sequence.rollback', ...place, value })
  await session.request({
    op: 'sequence.gap',
    ...place,
    from: value,
    to: value,
    reason: 'rejected by the tax authority',
  })
  await session.owner('maria').lock(last.lock)
  for (let at = 0; at < last.waiters; at++) {
    // They wait until the session ends.
    session
      .owner(`w${at}`)
      .lock(last.lock, { waitMs: -1 })
      .catch(() => undefined)
  }
  // It is applied after the requests that wait.
  await session.request({ op: 'session.renew' })
}
