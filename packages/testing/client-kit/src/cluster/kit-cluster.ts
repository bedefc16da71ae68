import { type AddressInfo, createServer, type Server } from 'node:net'
import { Ledger, type LedgerEvent, type Result } from '@tranca/ledger'
import {
  type Cause,
  type DecodedRequest,
  encodeOk,
  encodeRefused,
  featureLevel,
  limits,
  type OperationName,
  type ResultOf,
  Writer,
} from '@tranca/protocol'
import { kitLicense } from '../license.ts'
import type { Arrived, Conduct } from './conduct.ts'
import { Line } from './line.ts'
import { strangeFrames, withMore } from './newer.ts'
import { Watches } from './watches.ts'

const lookMs = 50

/** A node: a listener that may hang. */
interface KitNode {
  readonly server: Server
  readonly lines: Set<Line>
  address: string
  /** It accepts connections and reads, but nothing leaves it, not even a pong. */
  hangs: boolean
  /** Its address belongs to a node of another cluster now, which leads there. */
  isStranger: boolean
}

type Session = { heardMs: number; readonly ttlMs: number; readonly generation: number }

/**
 * Three nodes with one state, which is the ledger that ships: so its answers are right by themselves, and what a
 * scenario adds is misconduct. Nothing is replicated: there is no fault of the nodes' own here.
 */
export class KitCluster {
  readonly nodes: KitNode[] = []
  /** All requests, in the order of their arrival. */
  readonly arrived: Arrived[] = []
  /** Rules of the protocol that the client broke. */
  readonly complaints: string[] = []
  /** What becomes of each request. */
  conduct: (arrived: Arrived) => Conduct | undefined = () => undefined
  /** Milliseconds that the nodes' wall clocks are ahead of this machine's. */
  wallOffsetMs = 0
  readonly watches = new Watches()
  /** True: the events of a loss do not reach the client, as on a connection that is about to break. */
  dropsEvents = false
  /** True: the nodes have the feature `marks`. */
  sendsMarks = false
  /** True: the program itself may pass a wrong field, which its client leaves to the cluster to refuse. */
  refusesWrongFields = false
  /** The virtual address through which the client connects, if any. The nodes then report it as the leader's address. */
  virtualAddress: string | undefined
  /** The last mark that a client got. */
  mark: Uint8Array | undefined
  readonly #ledger: Ledger
  readonly #sessions = new Map<number, Session>()
  readonly #waiting = new Map<string, { readonly line: Line; readonly op: OperationName }>()
  readonly #writer = new Writer()
  readonly #timer: NodeJS.Timeout
  #leader: number | undefined = 0
  /** What the nodes say; undefined: all of them. */
  #members: readonly string[] | undefined
  #lookedMs = performance.now()
  #term = 1
  #index = 0
  readonly #lookers = new Set<() => void>()
  #lines = 0
  #otherId = 0

  private constructor() {
    this.#ledger = new Ledger({
      sink: {
        answer: (session, id, result) => this.#answerWaiting(session, id, result),
        event: (event) => this.#tell(event),
      },
    })
    this.#step(() => this.#ledger.applyDuty({ op: 'leader.start', node: 1, nonce: 'kit' } as never))
    this.#step(() => this.#ledger.applyDuty({ op: 'level.raised', level: featureLevel }))
    const key = { body: JSON.stringify(kitLicense()), signature: '', keyId: '' }
    this.#step(() => this.#ledger.applyDuty({ op: 'key.installed', ...key }))
    this.#timer = setInterval(() => this.#look(), lookMs)
  }

  static async start(size = 3): Promise<KitCluster> {
    const cluster = new KitCluster()
    for (let at = 0; at < size; at++) cluster.nodes.push(await cluster.#listen(at))
    return cluster
  }

  get addresses(): string[] {
    return this.nodes.map(({ address }) => address)
  }

  get leader(): number | undefined {
    return this.#leader
  }

  get last(): string | undefined {
    const last = this.arrived.at(-1)
    return last && `${last.op}, id ${last.id}`
  }

  /** The node leads from now on; undefined: nobody does. Who follows hears of it at once. */
  lead(node: number | undefined): void {
    const before = this.#leader
    this.#leader = node
    this.#term++
    // A session's requests have an unknown outcome where it was served: only a resume can tell.
    if (before !== undefined && !this.nodes[before]!.hangs) {
      for (const line of [...this.nodes[before]!.lines]) if (line.session !== 0) line.cut()
    }
    const leader = this.#hint()
    // As with real members, the new leader speaks first. A client that hears a follower first may rightly dial anew.
    const own = this.nodes.filter((_, at) => at === node)
    for (const { lines } of new Set([...own, ...this.nodes])) {
      for (const line of lines)
        if (line.hasGreeted) line.event({ event: 'leader', ...leader, term: this.#namedTerm() })
    }
  }

  /** One node tells its clients that `leader` leads in a term before the present one. */
  claimStale(node: number, leader: number): void {
    const claim = { node: leader + 1, address: this.nodes[leader]!.address, term: this.#term - 1 }
    for (const line of this.nodes[node]!.lines) if (line.hasGreeted) line.event({ event: 'leader', ...claim })
  }

  /** All clients hear that these are the members now. */
  name(members: readonly string[]): void {
    this.#members = members
    for (const { lines } of this.nodes) {
      for (const line of lines) if (line.hasGreeted) line.event({ event: 'members', members: [...members] })
    }
  }

  /** Resolves when a request of this operation has arrived, and the node has dealt with it. */
  whenArrived(op: string): Promise<void> {
    return new Promise((resolve) => {
      const look = () => {
        if (this.arrived.some((one) => one.op === op)) setImmediate(resolve)
        else this.#lookers.add(look)
      }
      look()
    })
  }

  /** Ends a session as its time to live would. */
  expire(session: number): void {
    const one = this.#sessions.get(session)
    if (one === undefined) return
    this.#sessions.delete(session)
    const { generation } = one
    this.#step(() =>
      this.#ledger.applyDuty({
        op: 'session.expire',
        session,
        generation,
        term: this.#ledger.term,
      } as never),
    )
    for (const line of this.#linesOf(session)) {
      line.event({ event: 'sessionLost', session, reason: 'expired' })
      line.session = 0
    }
  }

  /** Sessions that live. */
  get sessions(): number[] {
    return [...this.#sessions.keys()]
  }

  /** Answers that the ledger keeps because they were not acknowledged. */
  get answersKept(): number {
    return [...this.#ledger.rows()].filter(({ key }) => key.startsWith('a/')).length
  }

  /** How many requests wait for a lock. */
  waitersOf(name: string): number {
    const found = this.#ledger.query({ op: 'lock.get', namespace: 'kit', name } as never, {
      namespace: 'kit',
    })
    return (found as { value: ResultOf<'lock.get'> }).value.queue.length
  }

  /** Somebody else takes a lock. */
  take(lock: string): void {
    this.other({
      op: 'lock.acquire',
      owner: 'other',
      locks: [{ name: lock, mode: 'exclusive' }],
      waitMs: 0,
      priority: 0,
    })
  }

  /** And gives it back. */
  give(lock: string): void {
    this.other({ op: 'lock.release', owner: 'other', names: [lock] })
  }

  read(request: object): unknown {
    const result = this.#ledger.query(request as never, { namespace: 'kit' }) as Result
    if (!result.ok) throw new Error(`the kit's own request: ${JSON.stringify(result)}`)
    return result.value
  }

  /** A read in any namespace. Undefined: it is refused. */
  query(request: object): unknown {
    const result = this.#ledger.query(request as never)
    return result.ok ? result.value : undefined
  }

  /** A command of the only other client of this cluster, an administrator. */
  other(operation: object): void {
    const open = { op: 'session.open', key: new Uint8Array(16), namespace: 'kit', client: 'other' }
    const terms = { installation: 'development', ttlMs: limits.ttlMaxMs, lockDelayMs: 0, codesMax: 0 }
    const ask = (session: number, id: number, asked: object) => {
      const command = {
        session,
        generation: session === 0 ? 0 : 1,
        id,
        acks: [],
        body: id,
        operation: asked as never,
      }
      const result = this.#step(() => this.#ledger.apply(command))
      if (result?.ok !== true) throw new Error(`the kit's own request: ${JSON.stringify(result)}`)
      return result.value as ResultOf<'session.open'>
    }
    ask(ask(0, 1, { ...open, ...terms }).session, ++this.#otherId, operation)
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    for (const { lines } of this.nodes) for (const line of [...lines]) line.cut()
    await Promise.all(
      this.nodes.map(({ server }) => new Promise<void>((resolve) => server.close(() => resolve()))),
    )
  }

  #tell(event: LedgerEvent): void {
    this.watches.publish(event)
    if (this.dropsEvents) return
    const { kind, session, name, owner, value = '', token = 0, reason = '', grant } = event
    for (const line of session === 0 ? [] : this.#linesOf(session)) {
      if (kind === 'holding.taken') line.event({ event: 'taken', session, kind: value, name, owner, reason })
      if (kind === 'license.revoked') line.event({ event: 'revoked', session, owner, token, reason, grant })
    }
  }

  async #listen(at: number): Promise<KitNode> {
    const lines = new Set<Line>()
    const server = createServer((socket) => {
      const line = new Line(++this.#lines, socket, {
        get speaks() {
          return !node.hangs
        },
        refusesWrongFields: this.refusesWrongFields,
        arrived: (one, request) => this.#arrived(at, one, request),
        heard: (one) => {
          const session = this.#sessions.get(one.session)
          if (session !== undefined && !node.hangs) session.heardMs = performance.now()
        },
        complain: (text) => this.complaints.push(text),
        gone: (one) => lines.delete(one),
      })
      lines.add(line)
    })
    const node: KitNode = { server, lines, address: '', hangs: false, isStranger: false }
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    node.address = `127.0.0.1:${(server.address() as AddressInfo).port}`
    return node
  }

  #arrived(node: number, line: Line, request: DecodedRequest): void {
    const { id, acks } = request
    const op = request.operation.op as OperationName
    const arrived: Arrived = { node, line: line.number, id, op, acks, request, atMs: performance.now() }
    this.arrived.push(arrived)
    const lookers = [...this.#lookers]
    this.#lookers.clear()
    for (const look of lookers) look()
    if (!line.hasGreeted && op !== 'hello') {
      this.complaints.push(`the first frame of a connection was ${op}, not hello`)
      return line.cut()
    }
    if (this.nodes[node]!.hangs) return
    const conduct = this.conduct(arrived) ?? {}
    const { refusal, isDone = true } = conduct
    if (refusal !== undefined) {
      return this.#answer(
        line,
        op,
        id,
        { ok: false, cause: refusal.cause, detail: refusal.detail ?? {} },
        conduct,
      )
    }
    const { session } = line
    const result = isDone ? this.#result(node, line, request) : undefined
    if (result !== undefined) {
      const isClosing = op === 'session.close' && this.#ledger.sessions.isClosing(session)
      this.#answer(
        line,
        op,
        id,
        result,
        isClosing ? { until: () => this.#whenClosed(session), ...conduct } : conduct,
      )
      return this.watches.deliver()
    }
    if (isDone) this.#waiting.set(`${line.session}/${id}`, { line, op })
    if (conduct.cutAt !== undefined) line.cut()
  }

  /** A session that held much is released in steps. */
  async #whenClosed(session: number): Promise<void> {
    while (this.#ledger.sessions.isClosing(session) && this.nodes[0]!.server.listening)
      await new Promise((resolve) => setTimeout(resolve, lookMs))
  }

  #result(node: number, line: Line, request: DecodedRequest): Result | undefined {
    const { operation } = request
    if (operation.op === 'hello') {
      line.hasGreeted = true
      line.keepsMarks = operation.hi.features.includes('marks')
      return { ok: true, value: { welcome: this.#welcome(node) } } as never
    }
    if (operation.op === 'watch.start') return this.watches.start(line, operation)
    if (operation.op === 'watch.stop') return this.watches.stop(operation.watch)
    if (operation.op === 'mark.show' && this.sendsMarks) return { ok: true, value: {} }
    if (request.kind === 'local') return { ok: false, cause: 'unknownOperation', detail: {} } as never
    if (node !== this.#leader) {
      const leader = this.#hint()
      const hinted = leader === undefined ? {} : { leader }
      return { ok: false, cause: leader === undefined ? 'noLeader' : 'notLeader', detail: hinted } as never
    }
    if (request.kind === 'read') return this.#ledger.query(operation as never, { namespace: 'kit' })
    return request.kind === 'command' ? this.#command(line, request) : undefined
  }

  #command(line: Line, request: Extract<DecodedRequest, { kind: 'command' }>): Result | undefined {
    const { id, acks, body, operation } = request
    const isBinding = operation.op === 'session.open' || operation.op === 'session.resume'
    if (!isBinding && line.session === 0) {
      if (!line.wasBound) {
        this.complaints.push(`${operation.op} came before the connection had opened or resumed a session`)
      }
      return { ok: false, cause: 'noSession', detail: {} } as never
    }
    const { session, generation } = isBinding ? { session: 0, generation: 0 } : line
    const result = this.#step(() =>
      this.#ledger.apply({ session, generation, id, acks, body, operation: operation as never }),
    )
    if (result?.ok === false && (result.cause === 'idReused' || result.cause === 'tooManyOutstanding')) {
      this.complaints.push(`${operation.op} under id ${id}: ${result.cause}`)
    }
    if (this.sendsMarks && line.keepsMarks && result?.ok) {
      this.mark = Buffer.from(`entry ${this.#index}`)
      line.event({ event: 'mark', mark: this.mark })
    }
    if (isBinding && result?.ok) this.#bind(line, result.value as never)
    if (operation.op === 'session.close' && result?.ok) {
      this.#sessions.delete(line.session)
      line.session = 0
    }
    return result
  }

  #bind(line: Line, one: { session: number; generation: number; ttlMs: number }): void {
    for (const other of this.#linesOf(one.session)) {
      if (other === line) continue
      other.event({ event: 'sessionLost', session: one.session, reason: 'resumed' })
      other.cut()
    }
    line.session = one.session
    line.wasBound = true
    line.generation = one.generation
    this.#sessions.set(one.session, { ...one, heardMs: performance.now() })
  }

  #linesOf(session: number): Line[] {
    return this.nodes.flatMap(({ lines }) => [...lines].filter((line) => line.session === session))
  }

  #answerWaiting(session: number, id: number, result: Result): void {
    const waiting = this.#waiting.get(`${session}/${id}`)
    this.#waiting.delete(`${session}/${id}`)
    if (waiting !== undefined) this.#answer(waiting.line, waiting.op, id, result, {})
  }

  #answer(
    line: Line,
    op: OperationName,
    id: number,
    result: Result | { readonly ok: false; readonly cause: string; readonly detail: object },
    conduct: Conduct,
  ): void {
    if (conduct.isSilent) return
    if (result.ok) encodeOk(this.#writer, op, id, result.value as never)
    else encodeRefused(this.#writer, id, result.cause as Cause, result.detail)
    let bytes = Buffer.from(this.#writer.take())
    if (conduct.isNewer) bytes = Buffer.concat([strangeFrames(), withMore(bytes), strangeFrames()])
    if (conduct.times !== undefined) bytes = Buffer.concat(Array(conduct.times).fill(bytes))
    const { cutAt, delayMs, until } = conduct
    if (cutAt !== undefined) line.cut(bytes.subarray(0, cutAt))
    else if (delayMs !== undefined) setTimeout(() => line.write(bytes), delayMs)
    else if (until !== undefined) void until().then(() => line.write(bytes))
    else line.write(bytes)
  }

  #welcome(node: number): object {
    const { isStranger } = this.nodes[node]!
    const leader = isStranger ? undefined : this.#hint()
    return {
      version: 1,
      features: ['watch', 'resume', 'calls', ...(this.sendsMarks ? ['marks'] : [])],
      cluster: isStranger ? 'another' : 'kit',
      node: node + 1,
      name: `k${node + 1}`,
      role: isStranger || node === this.#leader ? 'leader' : 'follower',
      ...(leader && { leader, term: this.#namedTerm() }),
      incarnation: 'kit',
      members: this.#members ?? this.addresses,
      limits: {
        frameSizeMax: limits.frameSizeMax,
        nameSizeMax: limits.nameSizeMax,
        ttlMinMs: limits.ttlMinMs,
        ttlMaxMs: limits.ttlMaxMs,
        outstandingMax: limits.outstandingMax,
      },
      serverTimeMs: Math.max(0, Date.now() + this.wallOffsetMs),
    }
  }

  #namedTerm(): number | undefined {
    return this.#leader !== undefined ? this.#term : undefined
  }

  #hint(): { node: number; address: string; name: string } | undefined {
    const at = this.#leader
    return at === undefined
      ? undefined
      : { node: at + 1, address: this.virtualAddress ?? this.nodes[at]!.address, name: `k${at + 1}` }
  }

  #step<T>(apply: () => T): T {
    const wallMs = Math.max(0, Date.now() + this.wallOffsetMs)
    this.#ledger.begin({ index: ++this.#index, term: this.#term, timeMs: performance.now(), wallMs })
    return apply()
  }

  /** Waits that run out, and sessions that are silent for as long as they may. */
  #look(): void {
    const now = performance.now()
    // What came while this program stood still has not been read yet.
    const lateMs = Math.max(0, now - this.#lookedMs - 2 * lookMs)
    this.#lookedMs = now
    if (lateMs > 0) for (const session of this.#sessions.values()) session.heardMs += lateMs
    if ((this.#ledger.nextDeadlineMs() ?? Number.POSITIVE_INFINITY) <= now) this.#step(() => undefined)
    for (const [session, { heardMs, ttlMs }] of this.#sessions)
      if (now - heardMs > ttlMs) this.expire(session)
  }
}
