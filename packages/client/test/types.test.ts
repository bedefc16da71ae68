import t from 'tap'
import { isTrancaError, RefusedError, type SequenceOptions, TrancaError } from '../src/index.ts'

// The compiler makes most of these checks: an expected error that does not come fails the build.

const holder = { session: 1, client: 'erp', owner: 'ana', mode: 'exclusive', token: 1, sinceMs: 0, count: 1 }
const held: unknown = new RefusedError('lock.acquire', 'held', { name: 'A', holders: [holder], queued: 0 })

t.test('after the guard, the compiler checks codes and details', async (t) => {
  // @ts-expect-error There is no such code.
  t.equal(isTrancaError(held, 'hled'), false)
  t.equal(isTrancaError(held, 'timeout', 'deadlock'), false)
  t.equal(isTrancaError(Object.assign(new Error('of another library'), { code: 'held' }), 'held'), false)
  t.equal(isTrancaError(held, 'held') && held.detail.holders[0]?.owner, 'ana')
  if (!isTrancaError(held)) throw new Error('it is one')
  // @ts-expect-error There is no such code.
  t.equal(held.code === 'hled', false)
  const queued: number | false = held.code === 'held' && held.detail.queued
  t.equal(queued, 0)
  // @ts-expect-error Only some codes have holders.
  t.equal(held.detail.holders.length, 1)
})

t.test('a program can extend the error class, and read codes and details without the guard', async (t) => {
  class OwnError extends TrancaError {
    override readonly code: string = 'own'
  }
  const error: TrancaError = new OwnError('own', 'of the program', { detail: { holders: 3 } })
  const byCode: Record<string, number> = { own: 1 }
  t.strictSame([error.code === 'own', error.detail.holders as number, byCode[error.code]], [true, 3, 1])
  const startOf = ({ spec }: SequenceOptions): string => (spec === undefined ? '' : spec.start)
  t.equal(startOf({}), '')
})
