import t from 'tap'
import { firstReleaseResults } from '../src/first-release.ts'
import {
  decodeOperation,
  decodeServerFrame,
  encodeFirstReleaseOk,
  encodeInternal,
  encodeRequest,
  eventKinds,
  type InternalRequest,
  isFirstReleaseClient,
  limits,
  type Operation,
  operations,
  Writer,
} from '../src/index.ts'

const writer = new Writer()

await t.test('former names of operations give the same bytes, and are not listed', async (t) => {
  const fields = { owner: 'db', product: 4, max: 2 }
  encodeRequest(writer, 'license.pool', 1, [], fields)
  const former = writer.take()
  encodeRequest(writer, 'license.lease', 1, [], fields)
  t.strictSame(former, writer.take())
  t.equal(operations['license.poolTake'], operations['license.leaseTake'])
  t.notOk(Object.keys(operations).includes('license.pool'))
  t.ok(eventKinds.includes('license.validity'))
})

await t.test(
  'duties of the first release are written as it wrote them, and read in the form of today',
  async (t) => {
    const cases: [InternalRequest, string, object][] = [
      [{ op: 'leader.start', node: 2 }, '92ccf002', { op: 'leader.start', node: 2, nonce: '' }],
      [{ op: 'member.remove', id: 4 }, '92ccf304', { op: 'member.removed', id: 4, wallMs: 0 }],
      [
        { op: 'member.drain', id: 3, drained: true },
        '93ccf403c3',
        { op: 'member.drained', id: 3, drained: true, forMs: 0 },
      ],
    ]
    for (const [command, hex, today] of cases) {
      encodeInternal(writer, command)
      const bytes = writer.take()
      t.equal(bytes.toString('hex'), hex)
      t.strictSame(decodeOperation(bytes), { kind: 'duty', operation: today })
    }
  },
)

await t.test('only the client of the first release gets its forms of answers', async (t) => {
  const hi = { min: 1, max: 1, client: 'a', software: 'tranca-client/0.1.0', features: ['watch', 'resume'] }
  t.equal(isFirstReleaseClient(hi), true)
  t.equal(isFirstReleaseClient({ ...hi, features: [...hi.features, 'behalf'] }), false)
  t.equal(isFirstReleaseClient({ ...hi, software: 'tranca-python/0.1.0' }), false)

  const answer = (op: 'member.list' | 'sequence.gaps', value: object) => {
    encodeFirstReleaseOk(writer, op, 1, value)
    const reader = {
      ...operations[op],
      result: firstReleaseResults[op] ?? operations[op].result,
    } as Operation
    return decodeServerFrame(writer.take().subarray(limits.frameHeaderSize), () => reader)
  }
  const member = { id: 1, name: 'n1', peer: 'n1:1', client: 'n1:2', drained: true, starts: 3, lastIndex: 9 }
  const members = [{ ...member, drainedMs: 5, drainForMs: 6 }]
  t.strictSame(answer('member.list', { members }), { kind: 'ok', id: 1, value: { members: [member] } })
  const page = operations['sequence.gaps'].exampleResult
  const gaps = (...kinds: string[]) => ({ ...page, gaps: kinds.map((kind) => ({ ...page.gaps[0], kind })) })
  t.strictSame(
    answer('sequence.gaps', gaps('lost', 'declared')),
    answer('sequence.gaps', gaps('jump', 'declared')),
  )
})
