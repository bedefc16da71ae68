// What becomes of a confirmation when the reservation that carries it does not do its work.
import t from 'tap'
import { RefusedError } from '../src/index.ts'
import { systemClock } from '../src/internal.ts'
import { Confirmations } from '../src/numbers/confirmations.ts'
import type { AnyRequest, RequestOf } from '../src/operations.ts'

type Reserve = RequestOf<'sequence.reserve'>
const counter = { name: 'nf', scope: { company: '01', branch: '' } }
const reserve = { op: 'sequence.reserve', owner: 'u', ...counter, database: 7 } as const

/** A session that has just drawn twice, and has the confirmation of number 2 waiting. */
async function busy(answer: (request: Reserve) => object) {
  const sent: string[] = []
  const timers = new Set<() => void>()
  let nowMs = 0
  const confirmations = new Confirmations({
    clock: {
      ...systemClock,
      now: () => nowMs,
      setTimer: (callback) => timers.add(callback),
      clearTimer: () => timers.clear(),
    },
    async call(request, _, finish) {
      const { confirm } = request as Reserve
      sent.push(`reserve${confirm?.map(({ id }) => ` with ${id}`).join('') ?? ''}`)
      const result = confirm === undefined ? {} : answer(request as Reserve)
      return finish === undefined ? result : finish(result as never)
    },
    within: (promise) => promise,
    keep: () => undefined,
  })
  const draw = (more = {}) => confirmations.call({ ...reserve, ...more } as AnyRequest, {}, undefined)
  const commit = (id: number) =>
    confirmations.add({ ...counter, value: String(id), id, confirm: async () => sent.push(`confirm ${id}`) })
  const pass = (ms: number) => {
    nowMs += ms
    const due = [...timers]
    timers.clear()
    for (const callback of due) callback()
  }
  commit(1)
  await draw()
  commit(2)
  t.strictSame(sent.splice(0), ['confirm 1', 'reserve'], 'a lone number does not wait')
  return { draw, commit, pass, sent }
}

const refuse = (cause: 'overflow') => () => {
  throw new RefusedError('sequence.reserve', cause, {})
}

for (const [cluster, answer, expected] of [
  ['confirms it', () => ({ confirmed: 1 }), []],
  ['has not found it', () => ({ confirmed: 0 }), ['confirm 2']],
] as const) {
  await t.test(`a cluster that ${cluster}`, async (t) => {
    const { draw, commit, sent } = await busy(answer)
    await draw()
    commit(3)
    t.strictSame(sent, ['reserve with 2', ...expected])
  })
}

await t.test('a refused reservation leaves no confirmation behind', async (t) => {
  const { draw, sent } = await busy(refuse('overflow'))
  await t.rejects(draw(), { code: 'overflow' })
  t.strictSame(sent, ['reserve with 2', 'confirm 2'])
})

await t.test('another counter does not carry it, and it waits 100 ms at most', async (t) => {
  const { draw, pass, sent } = await busy(() => ({}))
  await draw({ scope: { company: '02', branch: '' } })
  pass(99)
  t.strictSame(sent, ['reserve'])
  pass(1)
  t.strictSame(sent, ['reserve', 'confirm 2'])
})

await t.test('the caller of the 257th waits itself', async (t) => {
  const { commit } = await busy(() => ({}))
  t.equal(Array.from({ length: 300 }, (_, at) => commit(at + 3)).indexOf(false), 255)
})
