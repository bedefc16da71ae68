import t from 'tap'
import { decodeServerFrame, duties, encodeEvent, limits, Writer } from '../src/index.ts'
import { encodeMark, markIn } from '../src/internal.ts'

const markOf = (size: number): Uint8Array => Uint8Array.from({ length: size }, (_, at) => at)

function bodyOf(write: (writer: Writer) => void): Buffer {
  const writer = new Writer()
  write(writer)
  return writer.take().subarray(limits.frameHeaderSize)
}

t.test('the short way writes and reads what the general way does', async (t) => {
  for (const mark of [1, 60, 255, limits.markSizeMax].map(markOf)) {
    const body = bodyOf((writer) => encodeMark(writer, mark))
    t.strictSame(
      body,
      bodyOf((writer) => encodeEvent(writer, { event: 'mark', mark })),
    )
    t.strictSame(markIn(body), mark.length < 256 ? mark : undefined)
  }
})

t.test('a mark outlives the buffer of its socket', async (t) => {
  const body = bodyOf((writer) => encodeMark(writer, markOf(60)))
  const mark = markIn(body)
  body.fill(0)
  t.strictSame(mark, markOf(60))
})

t.test('a damaged frame is left to the general way', async (t) => {
  const body = bodyOf((writer) => encodeMark(writer, markOf(60)))
  const empty = bodyOf((writer) => encodeMark(writer, markOf(0)))
  for (const damaged of [body.subarray(0, -1), body.subarray(0, 4), Buffer.concat([body, body]), empty]) {
    t.equal(markIn(damaged), undefined)
    t.equal(decodeServerFrame(damaged, () => undefined).kind, 'unreadable')
  }
})

t.test('no duty has a code of one byte, because the log takes such an item for a request', async (t) => {
  t.strictSame(
    Object.values(duties).filter(({ code }) => code < 0x80),
    [],
  )
})
