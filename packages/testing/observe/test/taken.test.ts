import type { AnyRequest } from '@tranca/client/internal'
import { checkHistory } from '@tranca/history-checker'
import t from 'tap'
import { operationsOf } from '../src/index.ts'
import type { SeenCall } from '../src/words/seen.ts'

let nowMs = 0
function call(session: number, request: object, result: unknown = {}): SeenCall {
  nowMs += 10
  const [callMs, returnMs] = [nowMs, nowMs + 5]
  return {
    session,
    user: 'u',
    request: request as AnyRequest,
    callMs,
    returnMs,
    outcome: 'done',
    result,
  }
}
const lock = (session: number, token: number) =>
  call(
    session,
    { op: 'lock.acquire', owner: 'u', locks: [{ name: 'L', mode: 'exclusive' }] },
    { token, counts: [1] },
  )
const permit = (session: number, token: number) =>
  call(session, { op: 'semaphore.acquire', owner: 'u', name: 'S', permits: 1, total: 1 }, { token })
const verdict = (...calls: SeenCall[]) => checkHistory(operationsOf({ calls, endings: [] })).verdict

t.test('what an administrator takes away may go to the next one, and only then', async (t) => {
  const take = (kind: string, name: string) =>
    call(9, { op: 'holding.forceRelease', kind, name, reason: 'it hangs' }, { ended: 1 })
  const end = () => call(9, { op: 'session.end', session: 1, reason: 'it hangs' })
  t.equal(verdict(lock(1, 1), lock(2, 2)), 'violation')
  t.equal(verdict(lock(1, 1), take('lock', 'L'), lock(2, 2)), 'ok')
  t.equal(verdict(lock(1, 1), take('lock', 'other'), lock(2, 2)), 'violation')
  t.equal(verdict(lock(1, 1), take('lock', 'L'), lock(2, 2), lock(3, 3)), 'violation', 'once')
  t.equal(verdict(permit(1, 1), permit(2, 2)), 'violation')
  t.equal(verdict(permit(1, 1), take('semaphore', 'S'), permit(2, 2)), 'ok')
  t.equal(verdict(lock(1, 1), end(), lock(2, 2)), 'ok')
  t.equal(verdict(lock(1, 1), lock(2, 2), end()), 'violation', 'not before it was asked for')
})

t.test('whoever lost permits, and takes some again, gives the new ones back', async (t) => {
  const give = call(1, { op: 'semaphore.release', owner: 'u', name: 'S', permits: 1 }, { held: 0 })
  const take = call(
    9,
    { op: 'holding.forceRelease', kind: 'semaphore', name: 'S', reason: 'x' },
    { ended: 1 },
  )
  const inOrder = [permit(1, 1), take, permit(1, 2), give, permit(2, 3)].map((one, at) => {
    return { ...one, callMs: at * 10, returnMs: at * 10 + 5 }
  })
  t.equal(verdict(...inOrder), 'ok')
})

t.test('it is taken while another request is on its way', async (t) => {
  const [first, forced, second] = [
    lock(1, 1),
    call(9, { op: 'holding.forceRelease', kind: 'lock', name: 'L', reason: 'x' }, { ended: 1 }),
    lock(2, 2),
  ]
  const late = { ...forced, callMs: first.callMs - 1 }
  t.equal(verdict(late, first, second), 'ok', 'asked before the lock was granted, done after')
})

t.test('whoever gives everything back may have lost some of it before', async (t) => {
  const all = (session: number) => call(session, { op: 'owner.release', owner: 'u' })
  const take = () =>
    call(9, { op: 'holding.forceRelease', kind: 'lock', name: 'L', reason: 'x' }, { ended: 1 })
  t.equal(verdict(lock(1, 1), take(), lock(2, 2), all(1)), 'ok')
  t.equal(verdict(lock(1, 1), lock(2, 2), take(), all(1)), 'violation', 'it was not taken yet')
  t.equal(
    verdict(lock(1, 1), take(), all(1), lock(2, 2), all(1), lock(3, 3)),
    'violation',
    'this was not its own',
  )
})
