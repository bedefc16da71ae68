import { readFileSync } from 'node:fs'
import t from 'tap'
import { decodeRequest, decodeServerFrame, type Operation, operations } from '../src/index.ts'

// From dist/test to the root of the repository.
const page = readFileSync(new URL('../../../../../docs/protocol.md', import.meta.url), 'utf8')

t.test("the page's exchange in bytes is what the two ends understand", async (t) => {
  const asked = new Map<number, Operation>()
  const seen: unknown[] = []
  for (const [, end, hex] of page.matchAll(/^(client|node) +((?:[0-9a-f]{2} ?)+)$/gm)) {
    const frame = Buffer.from(hex!.replaceAll(' ', ''), 'hex')
    t.equal(frame.readUInt32BE(0), frame.length - 4)
    const body = frame.subarray(4)
    if (end === 'node') {
      seen.push(decodeServerFrame(body, (id) => asked.get(id)))
      continue
    }
    const request = decodeRequest(body)
    if (!('operation' in request)) throw new Error(`not a request: ${hex}`)
    const { op } = request.operation
    asked.set(request.id, operations[op as keyof typeof operations] as Operation)
    seen.push(request.operation)
  }
  t.match(seen, [
    { op: 'hello' },
    { op: 'session.open', namespace: 'demo', client: 'py', installation: 'development', ttlMs: 30_000 },
    { kind: 'ok', id: 1, value: { session: 17, generation: 1, ttlMs: 30_000 } },
    { op: 'lock.acquire', owner: 'u1', locks: [{ name: 'SA1', mode: 'exclusive' }], waitMs: 5_000 },
    { kind: 'ok', id: 2, value: { token: 42, counts: [1] } },
    { op: 'session.close' },
    { kind: 'ok', id: 3 },
  ])
  t.equal(seen.length, 7)
})
