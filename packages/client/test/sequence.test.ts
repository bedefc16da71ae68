import t from 'tap'
import { InvalidRequestError, RefusedError } from '../src/index.ts'
import type { Caller } from '../src/internal.ts'
import { Sequence } from '../src/numbers/sequence.ts'

t.test('a number can be settled after a request that changed nothing', async (t) => {
  const asked: object[] = []
  const answers: (Error | object)[] = []
  const call = async (request: object, _options: object, finish?: (result: object) => unknown) => {
    asked.push(request)
    const answer = answers.shift() ?? {}
    if (answer instanceof Error) throw answer
    return finish === undefined ? answer : finish(answer)
  }
  const caller = { namespace: 'erp', call, within: (promise: Promise<unknown>) => promise }
  const sequence = new Sequence(caller as unknown as Caller, 'u', 'nf', {})
  const reserved = { value: '000001', prefix: '', period: '', reissued: false, id: 5 }

  answers.push(reserved, new InvalidRequestError('sequence.rollback', 'evidence is too long'))
  const number = await sequence.reserve()
  await t.rejects(number.rollback({ evidence: 'x'.repeat(300) }), { code: 'invalid' })
  await number.rollback({ evidence: 'x' })
  t.match(asked.at(-1), { op: 'sequence.rollback', evidence: 'x' })

  answers.push(reserved, new RefusedError('sequence.confirm', 'needsHash', {}))
  const chained = await sequence.reserve()
  await t.rejects(chained.confirm(), { code: 'needsHash' })
  await chained.link('a1b2')
  t.match(asked.at(-1), { op: 'sequence.link', hash: 'a1b2' })
  await chained.link('a1b2')
  t.equal(asked.length, 6, 'once is enough')
})
