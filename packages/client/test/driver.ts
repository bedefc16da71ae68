import dns from 'node:dns'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Change } from '@tranca/protocol'
import {
  AbortedError,
  type Code,
  connect,
  type Grant,
  type Lock,
  openAdmin,
  type Permits,
  RefusedError,
  type Reservation,
  type Session,
  SessionLostError,
  WatchCompactedError,
} from '../src/index.ts'

// This library as a driver of the client kit (packages/testing/client-kit/README.md).

interface Request {
  readonly id: number
  readonly op: string
  readonly cancelable?: boolean
  readonly request?: number
  readonly addresses?: string[]
  readonly hosts?: Readonly<Record<string, string[]>>
  readonly kind?: string
  readonly owner?: string
  readonly name?: string
  readonly held?: number
  readonly ms?: number
  readonly waitMs?: number
}

type Thing = Lock | Permits | Code | Grant | Reservation

let session: Session | undefined
let addresses: string[] = []
let events: AsyncIterator<Change> | undefined
const cancelers = new Map<number, AbortController>()
const things = new Map<number, Thing>()

/** The event loop always has work. */
function keepBusy(): void {
  setImmediate(keepBusy)
}

function resolveWith(hosts: Readonly<Record<string, string[]>>): void {
  const lookup = (name: string, _options: object, done: (error: null, found: object[]) => void) =>
    setImmediate(
      done,
      null,
      hosts[name]!.map((address) => ({ address, family: 4 })),
    )
  Object.assign(dns, { lookup })
}

function hold(
  open: Session,
  { kind, owner = '', name = '', waitMs, ...options }: Partial<Request>,
  signal?: AbortSignal,
): Promise<Thing> {
  const user = open.owner(owner)
  const asked = { ...options, signal }
  const waiting = { ...asked, ...(waitMs !== undefined && { waitMs }) }
  if (kind === 'lock') return user.lock(name, waiting)
  if (kind === 'semaphore') return user.semaphore(name, { total: 1 }).acquire(1, waiting)
  if (kind === 'code') return user.holdCode(name, asked)
  if (kind === 'license') return user.license(name, { ...waiting, user: owner })
  return user.sequence(name).reserve(asked)
}

async function perform({ id, op, cancelable, ...fields }: Request): Promise<object> {
  if (op === 'features') return { hosts: true, standby: true, knocks: true }
  if (op === 'open') {
    const { hosts, ...options } = fields
    if (hosts !== undefined) resolveWith(hosts)
    addresses = fields.addresses ?? []
    session = await connect({ ...options, standby: true, unref: true, deadlineMs: 50_000 } as never)
    return { parallel: true, hosts: true, session: session.id }
  }
  if (session === undefined) throw new Error(`${op} before open`)
  if (cancelable) cancelers.set(id, new AbortController())
  const signal = cancelers.get(id)?.signal
  const thing = things.get(fields.held ?? 0)
  switch (op) {
    case 'hold': {
      const made = await hold(session, fields, signal)
      things.set(id, made)
      const { token = 0, grant, value } = made as Partial<Grant & Reservation>
      return { token, grant, value }
    }
    case 'isHeld':
      return { held: thing!.isHeld }
    case 'whenLost': {
      if (thing === undefined) return { message: (await once(session, 'lost'))[0].message }
      if (!thing.signal.aborted) await once(thing.signal, 'abort')
      return { reason: thing.lossReason }
    }
    case 'release':
      await ('rollback' in thing! ? thing.rollback() : thing!.release())
      return {}
    case 'owner.release':
      return { released: await session.owner(fields.owner!).release() }
    case 'sleep': {
      const { now } = Date
      Date.now = () => now() + fields.ms!
      return { held: [...things].filter(([, one]) => one.isHeld).map(([at]) => at) }
    }
    case 'watch': {
      const watch = openAdmin(addresses).watch(fields as never)
      await watch.started()
      events = watch[Symbol.asyncIterator]()
      return {}
    }
    case 'nextEvent':
      return (await events!.next()).value
    case 'exit':
      // Only the session is left to keep the process running.
      requests.removeAllListeners('close')
      process.stdin.destroy()
      return new Promise(() => undefined)
    case 'cancel':
      cancelers.get(fields.request!)!.abort()
      return {}
    case 'busy':
      keepBusy()
      return {}
    case 'close':
      await session.close()
      return {}
    default:
      return session.request({ op, ...fields } as never, { signal })
  }
}

function describeError(error: unknown): object {
  if (error instanceof RefusedError) return { refused: error.code, detail: error.detail }
  if (error instanceof AbortedError) return { failed: 'canceled' }
  if (error instanceof WatchCompactedError) return { failed: 'compacted' }
  return { failed: error instanceof SessionLostError ? 'sessionLost' : String(error) }
}

const requests = createInterface({ input: process.stdin })
requests.on('close', () => process.exit())
requests.on('line', (line) => {
  const request: Request = JSON.parse(line)
  perform(request)
    .then((ok) => ({ ok }), describeError)
    .then((outcome) => process.stdout.write(`${JSON.stringify({ id: request.id, ...outcome })}\n`))
    .catch(() => process.exit(1))
})
