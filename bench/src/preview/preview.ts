import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, connect, openAdmin, type Session } from '@tranca/client'
import { products } from '@tranca/testbed/license-key'
import { median } from '@tranca/testbed/median'
import { readTls } from '@tranca/testbed/tls'
import { NAMESPACE, type Protection, startTarget } from '../measure/cluster.ts'

const ROUNDS = 5
const SIGN_INS_AT_ONCE = 250
/** For the checkpoint that the sign-ins cause. */
const SETTLE_MS = 12_000

interface Options extends Protection {
  readonly quick: boolean
  readonly home: string
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
}

interface PreviewRow {
  readonly holders: number
  /** The median time of a preview. */
  readonly previewMs: number
  /** The longest request of another client during all previews, and during as much time without one. */
  readonly pauseMs: number
  readonly pauseWithoutMs: number
  readonly elections: number
}

/** The preview of a rule that shuts out a tenth of the holders, while another client takes and releases a lock. */
export async function runPreview(options: Options): Promise<{ readonly rows: readonly PreviewRow[] }> {
  const { home, signal, tls, hardlocks, quick, onEvent } = options
  const target = await startTarget({ home, signal, tls, hardlocks, bin: undefined, isLicensed: true })
  await using stack = new AsyncDisposableStack()
  stack.defer(target.close)
  const network = target.tls && { tls: readTls(target.tls)! }
  const open = async (): Promise<Session> => {
    const session = await connect({ addresses: target.addresses, namespace: NAMESPACE, ...network })
    stack.defer(() => session.close())
    return session
  }
  const admin = openAdmin(target.addresses, network)
  stack.defer(() => admin.close())
  const other = await open()
  const rows: PreviewRow[] = []
  let signedIn = 0
  for (const holders of quick ? [10_000] : [10_000, 100_000]) {
    onEvent(`signing in ${holders} users`)
    for (; signedIn < holders; signedIn += 5_000) await signIn(await open(), signedIn, 5_000)
    await delay(SETTLE_MS, undefined, { signal })
    rows.push(await measure(admin, other, holders))
  }
  return { rows }
}

async function signIn(session: Session, first: number, count: number): Promise<void> {
  for (let at = first; at < first + count; at += SIGN_INS_AT_ONCE) {
    const users = Array.from({ length: SIGN_INS_AT_ONCE }, (_, more) => `user${at + more}`)
    await Promise.all(
      users.map((user) =>
        session.request({ op: 'license.checkout', owner: user, user, feature: 'erp', waitMs: 0 }),
      ),
    )
  }
}

async function measure(admin: Admin, other: Session, holders: number): Promise<PreviewRow> {
  const term = async (): Promise<number> => (await admin.request({ op: 'status' })).status.term
  const subject = { type: 'all', value: '' } as const
  const rules = [{ kind: 'max', product: products.users, subject, amount: holders * 0.9 }] as const
  const times: number[] = []
  const preview = async (): Promise<void> => {
    const sinceMs = performance.now()
    const { complete, effects } = await admin.request({ op: 'license.preview', rules })
    times.push(performance.now() - sinceMs)
    const { count = 0, among = 0 } = effects[0] ?? {}
    if (!complete || count !== holders / 10 || among !== holders)
      throw new Error(`the preview of ${holders} holders refuses ${count} of ${among}; complete: ${complete}`)
  }
  // This one does not count: the compiler works in it.
  await longestPause(other, delay(1_000))
  const termBefore = await term()
  let pauseMs = 0
  let pauseWithoutMs = 0
  for (let round = 0; round < ROUNDS; round += 1) {
    pauseMs = Math.max(pauseMs, await longestPause(other, preview()))
    pauseWithoutMs = Math.max(pauseWithoutMs, await longestPause(other, delay(times.at(-1))))
  }
  return {
    holders,
    previewMs: median(times),
    pauseMs,
    pauseWithoutMs,
    elections: (await term()) - termBefore,
  }
}

async function longestPause(session: Session, during: Promise<unknown>): Promise<number> {
  let isOver = false
  let longestMs = 0
  const timed = async (request: Promise<unknown>): Promise<void> => {
    const sinceMs = performance.now()
    await request
    longestMs = Math.max(longestMs, performance.now() - sinceMs)
  }
  const work = async (): Promise<void> => {
    const locks = [{ name: 'other', mode: 'exclusive' }] as const
    while (!isOver) {
      await timed(session.request({ op: 'lock.acquire', owner: 'other', locks, waitMs: 0 }))
      await timed(session.request({ op: 'lock.release', owner: 'other', names: ['other'] }))
    }
  }
  const end = (): void => {
    isOver = true
  }
  await Promise.all([work(), during.finally(end)])
  return longestMs
}

export function previewTable({ rows }: { readonly rows: readonly PreviewRow[] }): string[] {
  const line = (...cells: (string | number)[]): string =>
    cells.map((cell) => String(cell).padStart(15)).join('')
  const ms = (value: number): string => `${value.toFixed(0)} ms`
  return [
    line('holders', 'preview', 'longest pause', 'without it', 'elections'),
    ...rows.map((row) =>
      line(row.holders, ms(row.previewMs), ms(row.pauseMs), ms(row.pauseWithoutMs), row.elections),
    ),
  ]
}
