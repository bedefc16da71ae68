import { randomUUID } from 'node:crypto'
import { createInterface } from 'node:readline'
import { setTimeout as pause } from 'node:timers/promises'

// A program that follows docs/http.md without a library, as a driver of generated programs (packages/testing/client-kit/README.md).

type Fields = Record<string, unknown>

interface Request extends Fields {
  readonly op: string
  readonly client: string
  readonly owner: string
  readonly task: string
  readonly handle: number
}

interface Handle {
  readonly session: Session
  readonly asked: Request
  readonly got: Fields
  mode: unknown
  isLost: boolean
  released?: Promise<unknown>
}

/** Its message is the `type` of a problem. */
class Problem extends Error {}

const retryMs = 10

class Session {
  readonly id: Promise<string>
  end: 'sessionLost' | 'closed' | undefined
  readonly opened: Request

  constructor(opened: Request) {
    const { namespace, client, ttlMs } = opened
    this.opened = opened
    const headers = { 'idempotency-key': randomUUID() }
    this.id = this.#send('POST', '/sessions', headers, { namespace, client, ttlMs }).then(({ session }) =>
      String(session),
    )
  }

  async ask(method: string, path: string, owner: string, body?: object, key = randomUUID()): Promise<Fields> {
    const headers = { 'tranca-session': await this.id, 'tranca-owner': owner, 'idempotency-key': key }
    return this.#send(method, path, headers, body)
  }

  async #send(method: string, path: string, more: Record<string, string>, body?: object): Promise<Fields> {
    const headers = { 'content-type': 'application/json', ...more }
    const url = `${(this.opened.addresses as string[])[0]}/v1${path}`
    for (; ; await pause(retryMs)) {
      const [status, text] = await fetch(url, {
        method,
        headers,
        ...(body && { body: JSON.stringify(body) }),
      })
        .then(async (answer) => [answer.status, await answer.text()] as const)
        .catch(() => [503, ''] as const)
      if ([202, 502, 503, 504].includes(status)) continue
      const fields: Fields = JSON.parse(text || '{}')
      if (status === 410) this.end ??= 'sessionLost'
      if (status >= 400) throw new Problem(this.end ?? String(fields.type))
      return fields
    }
  }
}

class Program {
  readonly #sessions = new Map<string, Session>()
  readonly #handles = new Map<number, Handle>()
  readonly #blocks = new Map<string, Handle[]>()
  readonly #waits = new Map<number, { readonly owner: string; readonly cancel: () => Promise<void> }>()
  readonly #turns = new Map<string, Promise<unknown>>()

  async perform(request: Request): Promise<object> {
    const { op, client, owner } = request
    const handle = this.#handles.get(request.handle)!
    switch (op) {
      case 'open':
        this.#sessions.set(client, new Session(request))
        await this.#sessions.get(client)!.id
        return {}
      case 'take':
        return (await this.#inTurn(owner, () => this.#take(request))).answer
      case 'cancel':
        return (
          (await this.#waits
            .get(request.handle)
            ?.cancel()
            .then(() => ({}))) ?? { canceled: false }
        )
      case 'release':
        return this.#release(handle, request.confirm).then(() => ({}))
      case 'leave': {
        const released = this.#release(this.#blocks.get(request.task)!.pop()!, false)
        if (!request.throws) return released.then(() => ({}))
        await released.catch(() => undefined)
        throw new Problem('thrown')
      }
      case 'downgrade':
        return this.#inTurn(handle.asked.owner, () => this.#downgrade(handle))
      case 'next':
        return {
          value: (
            await this.#sessionOf(client).ask('POST', `/sequences/${request.name}/next`, owner, {
              spec: request.spec,
            })
          ).first,
        }
      case 'releaseOwner':
        return this.#inTurn(owner, () => this.#releaseOwner(request))
      case 'held':
        return this.#held()
      default: {
        const session = this.#sessions.get(client)!
        session.end = 'closed'
        return session.ask('DELETE', `/sessions/${await session.id}`, 'main').catch(() => ({}))
      }
    }
  }

  #sessionOf(client: string): Session {
    const session = this.#sessions.get(client)!
    if (session.end === 'sessionLost') this.#sessions.set(client, new Session(session.opened))
    return this.#sessions.get(client)!
  }

  /** Requests over HTTP can overtake each other, so those of one owner go one at a time. Only waits go beside them. */
  #inTurn<T>(owner: string, work: () => Promise<T>): Promise<T> {
    const done = (this.#turns.get(owner) ?? Promise.resolve()).then(work, work)
    this.#turns.set(owner, done)
    return done
  }

  async #take(asked: Request): Promise<{ readonly answer: Promise<object> }> {
    const { owner, task, waitMs, names, mode, name, count, total, product, user, group, units, spec } = asked
    const [session, key] = [this.#sessionOf(asked.client), randomUUID()]
    const routes: Record<string, [string, string, object?]> = {
      lock: ['POST', '/locks', { names, mode, waitMs, ...this.#nestingOf(asked, session) }],
      code: ['PUT', `/codes/${name}`],
      permits: ['POST', `/semaphores/${name}/acquire`, { permits: count, total, waitMs }],
      license: ['POST', '/licenses/checkout', { product, user, group, units, waitMs }],
      number: ['POST', `/sequences/${name}/reserve`, { spec }],
    }
    const [method, path, body] = routes[String(asked.kind)]!
    const answer = session.ask(method, path, owner, body, key).then((got) => {
      const handle = { session, asked, got, mode, isLost: false }
      this.#handles.set(asked.handle, handle)
      if (asked.block) this.#blocks.set(task, [...(this.#blocks.get(task) ?? []), handle])
      return got
    })
    const ended = answer.catch(() => undefined).then(() => this.#waits.delete(asked.handle))
    const cancel = async () => {
      // The cancellation may overtake its request.
      while (this.#waits.has(asked.handle)) {
        await session.ask('DELETE', `/requests/${key}`, owner).catch(() => undefined)
        await Promise.race([ended, pause(retryMs)])
      }
    }
    this.#waits.set(asked.handle, { owner, cancel })
    if (waitMs === 0) await ended
    return { answer }
  }

  /** Returns the fields that say who holds a lock, and inside which locks it is asked for. */
  #nestingOf({ task, block, reentrant }: Request, session: Session): Fields {
    const isOpenLock = (handle: Handle) =>
      handle.session === session && handle.asked.kind === 'lock' && handle.released === undefined
    const around = (this.#blocks.get(task) ?? []).filter(isOpenLock)
    return {
      ...(!reentrant && { call: block ? 'block' : 'handle' }),
      hints: around.map(({ got }) => got.token),
    }
  }

  #release(handle: Handle, confirm: unknown): Promise<unknown> {
    const { session, asked, got } = handle
    const { owner, kind, names, name, count } = asked
    handle.released ??= this.#inTurn(owner, async () => {
      if (handle.isLost) throw new Problem('notHolder')
      if (kind === 'lock')
        return session.ask('POST', '/locks/release', owner, { names, token: got.token, mode: handle.mode })
      if (kind === 'permits')
        return session.ask('POST', `/semaphores/${name}/release`, owner, { permits: count })
      if (kind === 'license') return session.ask('POST', '/licenses/checkin', owner, { grant: got.grant })
      if (kind === 'number')
        return session.ask(
          'PUT',
          `/reservations/${got.reservation}/${confirm ? 'confirm' : 'rollback'}`,
          owner,
        )
      // The cluster does not count codes, so the last handle releases it.
      handle.isLost = true
      const isTwin = (other: Handle) =>
        other.session === session &&
        other.asked.kind === kind &&
        other.asked.owner === owner &&
        other.asked.name === name
      const isUsed = [...this.#handles.values()].some((other) => !other.isLost && isTwin(other))
      return isUsed || session.ask('DELETE', `/codes/${name}`, owner)
    })
    return handle.released
  }

  async #downgrade(handle: Handle): Promise<object> {
    const { session, asked, got, mode, isLost } = handle
    if (isLost) throw new Problem('notHolder')
    await session.ask('POST', '/ops/lock.downgrade', asked.owner, {
      names: asked.names,
      token: got.token,
      mode,
    })
    handle.mode = 'shared'
    return {}
  }

  async #releaseOwner({ client, owner }: Request): Promise<object> {
    await Promise.all(
      [...this.#waits.values()].filter((wait) => wait.owner === owner).map(({ cancel }) => cancel()),
    )
    for (const handle of this.#handles.values()) handle.isLost ||= handle.asked.owner === owner
    return this.#sessionOf(client).ask('DELETE', `/owners/${owner}`, owner)
  }

  async #held(): Promise<object> {
    const held: number[] = []
    for (const [id, { session, asked, got, isLost, released }] of [...this.#handles]) {
      if (isLost || released !== undefined || session.end !== undefined) continue
      const { owner, names = [], name, count } = asked as Request & { names?: string[] }
      const holdings = {
        lock: { kind: 'lock', name: names.at(-1), token: got.token },
        code: { kind: 'code', name },
        permits: { kind: 'semaphore', name, permits: count },
        license: { kind: 'license', grant: got.grant },
        number: { kind: 'reservation', reservation: got.reservation },
      }[String(asked.kind)]
      const { lost } = await session
        .ask('POST', '/holdings/check', owner, { holdings: [{ owner, ...holdings }] })
        .catch((error: unknown) => {
          if (session.end === undefined) throw error
          return { lost: [id] }
        })
      if ((lost as unknown[]).length === 0) held.push(id)
    }
    return { held }
  }
}

let program = new Program()

createInterface({ input: process.stdin }).on('line', (line) => {
  const request: Request = JSON.parse(line)
  if (request.op === 'begin') program = new Program()
  const done = request.op === 'begin' ? Promise.resolve({}) : program.perform(request)
  void done
    .then(
      (ok) => ({ ok }),
      (error: unknown) => ({ failed: error instanceof Problem ? error.message : String(error) }),
    )
    .then((outcome) => console.log(JSON.stringify({ id: request.id, ...outcome })))
})
