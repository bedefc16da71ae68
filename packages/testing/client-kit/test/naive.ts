import { randomBytes } from 'node:crypto'
import { connect, type Socket } from 'node:net'
import { createInterface } from 'node:readline'
import {
  decodeServerFrame,
  encodeRequest,
  FrameReader,
  type OperationName,
  operations,
  type ServerFrame,
  Writer,
} from '@tranca/protocol'

// A client as one writes it on the first day: it works as long as nothing happens. After a break it opens another session
// and asks again under a new number; it acknowledges nothing, and knows no deadline.

let terms: { addresses: string[]; ttlMs: number } | undefined
let line: Socket | undefined
let answered: ((frame: ServerFrame | undefined) => void) | undefined
let asked: OperationName = 'hello'
let lastId = 0

function ask(op: OperationName, fields: object): Promise<ServerFrame | undefined> {
  const writer = new Writer()
  asked = op
  encodeRequest(writer, op, op === 'hello' ? 0 : ++lastId, [], fields as never)
  return new Promise((resolve) => {
    answered = resolve
    line?.write(Buffer.from(writer.take()))
  })
}

async function greet(address: string): Promise<boolean> {
  const [host, port] = address.split(':')
  const socket = connect(Number(port), host)
  const frames = new FrameReader()
  line = socket
  socket.on('error', () => undefined)
  socket.on('close', () => answered?.(undefined))
  socket.on('data', (chunk) => {
    frames.feed(Buffer.from(chunk as Buffer))
    for (let body = frames.next(); body !== undefined; body = frames.next()) {
      const frame = decodeServerFrame(body, () => operations[asked])
      if (frame.kind === 'ok' || frame.kind === 'refused') answered?.(frame)
    }
  })
  const hello = await ask('hello', { hi: { min: 1, max: 1, client: 'naive' } })
  if (hello?.kind !== 'ok') return false
  const { welcome } = hello.value as { welcome: { role: string } }
  if (welcome.role !== 'leader') return false
  const more = { namespace: 'kit', client: 'naive', installation: 'development', ttlMs: terms!.ttlMs }
  return (await ask('session.open', { key: randomBytes(16), ...more }))?.kind === 'ok'
}

async function open(): Promise<void> {
  for (;;) {
    for (const address of terms!.addresses) if (await greet(address)) return
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

async function perform(op: string, fields: object): Promise<object> {
  if (op === 'open') {
    terms = fields as never
    await open()
    return { ok: {} }
  }
  if (op === 'close') return { ok: {} }
  for (;;) {
    const frame = await ask(op as OperationName, fields)
    if (frame?.kind === 'ok') return { ok: frame.value }
    if (frame?.kind === 'refused' && frame.cause !== 'noSession')
      return { refused: frame.cause, detail: frame.detail }
    await open()
  }
}

let turn = Promise.resolve()
createInterface({ input: process.stdin }).on('line', (text) => {
  const { id, op, ...fields } = JSON.parse(text)
  turn = turn.then(async () => {
    process.stdout.write(`${JSON.stringify({ id, ...(await perform(op, fields)) })}\n`)
  })
})
