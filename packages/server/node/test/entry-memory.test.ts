import t from 'tap'
import { decodePeerMessage, encodePeerMessage } from '../src/peers/raft-codec.ts'
import { encodeBatch } from '../src/replica/batch.ts'

const ENTRIES = 1_000
const SLAB_SIZE = 64 * 1024

function proposed(size: number, fill: number): Uint8Array {
  const item = { kind: 'duty', bytes: Buffer.alloc(size, fill) } as const
  return encodeBatch([item], { from: 0, to: 1 }, { timeMs: 0, wallMs: 0 })
}

function received(size: number, fill: number): Uint8Array {
  const entry = { index: 1, term: 1, type: 'normal', data: Buffer.alloc(size, fill) } as const
  const head = { from: 1, to: 2, term: 1, index: 0, logTerm: 0, commit: 0, sum: 0 }
  const message = decodePeerMessage(
    Buffer.concat(encodePeerMessage({ type: 'append', ...head, entries: [entry] })),
  )
  if (message.type !== 'append') throw new Error(`decoded a message of type ${message.type}`)
  return message.entries[0]!.data
}

/** Returns the size of all memory that these views keep alive. */
function retainedSize(views: readonly Uint8Array[]): number {
  const buffers = new Set(views.map(({ buffer }) => buffer))
  return [...buffers].reduce((sum, { byteLength }) => sum + byteLength, 0)
}

for (const make of [proposed, received]) {
  for (const size of [50, 3_000, 7_500, 20_000]) {
    t.test(`${make.name} entries of ${size} bytes keep no other traffic alive`, async (t) => {
      const log = Array.from({ length: ENTRIES }, (_, index) => {
        // Imitate a real member, where requests and responses take memory from Node's shared buffer pool between the
        // allocations of two Raft entries.
        Buffer.allocUnsafe(4_000)
        return make(size, index % 256)
      })
      const dataSize = log.reduce((sum, data) => sum + data.length, 0)
      const retained = retainedSize(log)
      t.ok(retained <= (dataSize * 8) / 7 + 2 * SLAB_SIZE, `${dataSize} bytes keep ${retained} alive`)
      const damaged = log.findIndex(
        (data, index) => !Buffer.alloc(size, index % 256).equals(data.subarray(-size)),
      )
      t.equal(damaged, -1, 'no entry overwrites another')
    })
  }
}
