import { strict as assert } from 'node:assert'
import { Buffer } from 'node:buffer'
import { mkdtemp, rm } from 'node:fs/promises'
import { connect as dialSocket, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, type Session } from '@tranca/client'
import {
  decodeServerFrame,
  encodeRequest,
  FrameReader,
  operationList,
  parseAddress,
  type ServerFrame,
  versions,
  Writer,
} from '@tranca/protocol'
import { freePorts } from '@tranca/tool/free-ports'
import { pino } from 'pino'
import { auditDirectory, type Node, openNode, parseConfig } from '../../src/index.ts'
import { Choices, writeField } from './hostile-values.ts'
import { keyFileSample, vendorPublicKeyFile } from './license-samples.ts'
import { Refused, type Target } from './target.ts'

// Every operation over the wire on three real nodes in this process, with valid, boundary and hostile values of
// every field, under fresh and reused ids, in every order of hello, open and resume. After each script another
// client must be served, every answer must be readable, and none may be `internal`; at the end the audit of all
// directories must agree.
//
// A script is bytes: for each request which operation, under which id, on which connection, and then one choice
// after the other for its fields; 0 is always the tame one.

const SCRIPT_REQUESTS_MAX = 40
const PATIENCE_MS = 300_000
/** These would take away what the test stands on, or wait for what does not come. */
const KEPT_MEMBERS = 3

type Answer = Extract<ServerFrame, { kind: 'ok' | 'refused' | 'unreadable' }>

/** A connection that sends whatever it likes. */
class Line {
  readonly socket: Socket
  isClosed = false
  readonly problems: string[] = []
  /** The operations that were asked under an id. */
  readonly #asked = new Map<number, (typeof operationList)[number][]>()
  readonly #awaited = new Map<number, (answer: Answer | undefined) => void>()
  readonly #frames = new FrameReader()

  constructor(address: string) {
    const { host, port } = parseAddress(address)
    this.socket = dialSocket({ host, port, noDelay: true })
    this.socket.on('error', () => undefined)
    this.socket.on('close', () => {
      this.isClosed = true
      for (const done of this.#awaited.values()) done(undefined)
    })
    this.socket.on('data', (chunk: Buffer) => {
      this.#frames.feed(chunk)
      for (let body = this.#frames.next(); body !== undefined; body = this.#frames.next()) this.#frame(body)
    })
  }

  send(operation: (typeof operationList)[number], id: number, frame: Buffer): void {
    const asked = this.#asked.get(id)
    if (asked === undefined) this.#asked.set(id, [operation])
    else if (!asked.includes(operation)) asked.push(operation)
    this.socket.write(frame)
  }

  /** The next answer to the id; undefined: the connection is gone. */
  answer(id: number): Promise<Answer | undefined> {
    if (this.isClosed) return Promise.resolve(undefined)
    return new Promise((resolve) => this.#awaited.set(id, resolve))
  }

  async ask(
    name: (typeof operationList)[number]['name'],
    id: number,
    fields: object,
  ): Promise<Answer | undefined> {
    const writer = new Writer()
    encodeRequest(writer, name, id, [], fields as never)
    const answer = this.answer(id)
    this.send(operationList.find((one) => one.name === name)!, id, Buffer.from(writer.take()))
    return answer
  }

  #frame(body: Buffer): void {
    let frame = decodeServerFrame(body, (id) => this.#asked.get(id)?.[0])
    // Several operations under one id: it must be the answer of one of them.
    for (const other of 'id' in frame ? (this.#asked.get(frame.id)?.slice(1) ?? []) : []) {
      if (frame.kind === 'unreadable') frame = decodeServerFrame(body, () => other)
    }
    if (frame.kind === 'unreadable') this.problems.push(`an answer cannot be read: ${JSON.stringify(frame)}`)
    if (frame.kind === 'refused' && frame.cause === 'internal')
      this.problems.push(`request ${frame.id}: internal`)
    if (frame.kind === 'ok' || frame.kind === 'refused' || frame.kind === 'unreadable') {
      this.#awaited.get(frame.id)?.(frame)
      this.#awaited.delete(frame.id)
    }
  }
}

interface Place {
  readonly id: number
  readonly client: string
  readonly directory: string
  readonly node: Node
}

class Stage {
  readonly #places: readonly Place[]
  readonly #root: string
  readonly #witness: Session
  readonly #stopped: string[] = []
  #leader: Place
  #lastId = 0
  #keys = 0

  private constructor(root: string, places: readonly Place[], witness: Session) {
    this.#root = root
    this.#places = places
    this.#witness = witness
    this.#leader = places[0]!
    for (const { id, node } of places) {
      node.whenStopped.then(
        (error) => this.#stopped.push(`member ${id} stopped: ${error?.stack ?? 'without an error'}`),
        (error: unknown) => this.#stopped.push(`member ${id}: ${error}`),
      )
    }
  }

  static async open(): Promise<Stage> {
    const root = await mkdtemp(join(tmpdir(), 'tranca-operations-'))
    const ports = await freePorts(6)
    const members = [1, 2, 3].map((id) => ({
      id,
      name: `n${id}`,
      peer: `127.0.0.1:${ports[2 * id - 2]}`,
      client: `127.0.0.1:${ports[2 * id - 1]}`,
    }))
    const places = await Promise.all(
      members.map(async ({ id, client }) => {
        const directory = join(root, `n${id}`)
        const config = {
          cluster: 'operations',
          id,
          data: directory,
          members,
          timing: { heartbeatMs: 50, electionMs: 1_000 },
          license: { vendorPublicKey: vendorPublicKeyFile },
          checkpoint: { entries: 500 },
        }
        const node = await openNode(parseConfig(JSON.stringify(config), join(root, `n${id}.yml`)), {
          logger: pino({ level: process.env.TRANCA_LOG ?? 'silent' }),
        })
        return { id, client, directory, node }
      }),
    )
    const addresses = members.map(({ client }) => client)
    return new Stage(root, places, await connect({ addresses, namespace: 'witness', client: 'witness' }))
  }

  async play(bytes: Buffer): Promise<void> {
    const choices = new Choices(bytes)
    const lines: Line[] = []
    let line = await this.#newLine(choices, lines)
    for (let count = 0; choices.areLeft && count < SCRIPT_REQUESTS_MAX; count++) {
      const how = choices.take(12)
      if (line.isClosed || how === 11) line = await this.#newLine(choices, lines)
      if (how === 10) line.socket.destroy()
      else this.#request(line, choices)
    }
    // All that was asked has been looked at when this is answered.
    await within('the last answers', Promise.all(lines.map((each) => each.ask('health', ++this.#lastId, {}))))
    await within('another client is served', this.#serveOther())
    for (const each of lines) each.socket.destroy()
    assert.deepEqual([...this.#stopped, ...lines.flatMap(({ problems }) => problems)], [])
  }

  async close(): Promise<void> {
    assert.deepEqual(this.#stopped, [])
    await this.#witness.close({ deadlineMs: 5_000 }).catch(() => undefined)
    await Promise.all(this.#places.map(({ node }) => node.close()))
    for (const { directory } of this.#places) {
      const report = await auditDirectory(directory)
      assert.ok(report.ok, JSON.stringify(report.violation))
    }
    await rm(this.#root, { recursive: true, force: true })
  }

  async #serveOther(): Promise<void> {
    const locks = await this.#witness.owner('witness').lock('W', { waitMs: 120_000 })
    await locks.release()
  }

  /** In one of the orders in which a client can begin. */
  async #newLine(choices: Choices, lines: Line[]): Promise<Line> {
    const how = choices.take(6)
    const isAnywhere = choices.take(8) === 7
    const line = new Line(isAnywhere ? choices.one(this.#places).client : await this.#findLeader())
    lines.push(line)
    if (how === 5) return line
    await line.ask('hello', ++this.#lastId, { hi })
    if (how < 3) await this.#open(line)
    else if (how === 3) {
      const key = Buffer.alloc(16, 1 + choices.take(3))
      await line.ask('session.resume', ++this.#lastId, { session: 1 + choices.take(4), key, outstanding: [] })
    }
    return line
  }

  async #open(line: Line): Promise<void> {
    const fields = { namespace: 'production', client: 'c', installation: 'production', ttlMs: 30_000 }
    const key = Buffer.alloc(16, 1 + (this.#keys % 3))
    key.writeUInt32BE(Math.floor(this.#keys / 3), 12)
    const opened = await line.ask('session.open', ++this.#lastId, { ...fields, key })
    // Hostile fields have taken this key.
    if (opened?.kind === 'refused' && opened.cause === 'idReused') this.#keys++
  }

  async #findLeader(): Promise<string> {
    const untilMs = Date.now() + PATIENCE_MS
    for (;;) {
      for (const place of [this.#leader, ...this.#places]) {
        const line = new Line(place.client)
        const welcome = await line.ask('hello', 1, { hi })
        line.socket.destroy()
        if (welcome?.kind !== 'ok') continue
        if ((welcome.value as { welcome: { role: string } }).welcome.role !== 'leader') continue
        this.#leader = place
        return place.client
      }
      assert.ok(Date.now() < untilMs, `no leader; ${this.#stopped.join()}`)
    }
  }

  #request(line: Line, choices: Choices): void {
    const operation = choices.one(operationList)
    const age = choices.take(8)
    // Mostly a new id; else one of the last, for the same or for another operation; sometimes an odd one.
    const id =
      age < 4 ? ++this.#lastId : age < 7 ? Math.max(1, this.#lastId - (age - 4)) : choices.one([0, 2 ** 40])
    const writer = new Writer()
    writer.beginFrame()
    const { fields } = operation.request
    writer.arrayHeader(3 + fields.length)
    writer.integer(operation.code)
    writer.integer(id)
    const acks = choices.take(4) === 3 ? [this.#lastId - 1, this.#lastId - 2] : []
    writer.arrayHeader(acks.length)
    for (const ack of acks) writer.integer(Math.max(0, ack))
    const example = operation.example as Readonly<Record<string, unknown>>
    for (const field of fields) {
      if (field.name === 'id' && operation.name === 'member.remove') {
        writer.integer(KEPT_MEMBERS + 1 + choices.take(100))
      } else if (operation.name === 'key.install' && field.name === 'file' && choices.take(3) === 0) {
        writer.text(keyFileSample)
      } else writeField(writer, field, choices, example[field.name])
    }
    writer.endFrame()
    const frame = Buffer.from(writer.take())
    line.send(operation, id, frame)
    if (choices.take(6) === 5) line.send(operation, id, frame)
  }
}

const hi = { ...versions, features: [], client: 'hostile' }

async function within<T>(what: string, work: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what}: not within ${PATIENCE_MS} ms`)), PATIENCE_MS)
  })
  try {
    return await Promise.race([work, late])
  } finally {
    clearTimeout(timer)
  }
}

let stage: Stage | undefined

export const everyOperation: Target = {
  name: 'every-operation',
  testRuns: 40,
  slowMs: 3 * PATIENCE_MS,
  /** For each operation: as in its example, twice under one id, and under an id that another one had. */
  async samples() {
    return operationList.map((_, at) => {
      const tame = [0, at, 0, 0]
      const rest = Array.from({ length: 24 }, () => 0)
      return Buffer.from([
        0,
        0,
        ...tame,
        ...rest,
        0,
        at,
        4,
        0,
        ...rest,
        0,
        (at + 1) % operationList.length,
        4,
        0,
      ])
    })
  },
  async feed(bytes) {
    stage ??= await Stage.open()
    await stage.play(bytes)
    if (bytes.length % 2 === 1) throw new Refused()
  },
  isExpected: (error) => error instanceof Refused,
  async finish() {
    await stage?.close()
    stage = undefined
  },
}
