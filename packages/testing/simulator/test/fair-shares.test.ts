import type { LedgerEvent, Result } from '@tranca/ledger'
import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import type { Happening, Step } from '../src/check/checker.ts'
import { Consumers } from '../src/check/consumers.ts'
import { Holdings } from '../src/check/holdings.ts'
import { LockDelay } from '../src/check/lock-delay.ts'
import { NamedUsers } from '../src/check/named-users.ts'
import { Overdue } from '../src/check/overdue.ts'
import { Refusals } from '../src/check/refusals.ts'
import { Rules } from '../src/check/rules.ts'
import type { Call, Ending } from '../src/history/calls.ts'
import { asked, clock, complaints, event, happened, n1, step } from './scene/steps.ts'

// Who has what, for how long, and who is refused: each checker sees something that must never happen.

/** A ledger that answers each read like this. */
function ledgerWith(answers: { readonly [op: string]: unknown }, timeMs = 0): Step['ledger'] {
  const query: Step['ledger']['query'] = ({ op }) => ({ ok: true, value: answers[op] ?? {} }) as never
  return { ...step(1, []).ledger, query, timeMs }
}

const granted = (name: string, value: number, token = 1) =>
  event('license.granted', { name, value: String(value), token })
const key = event('license.key', { value: '2' })
const units = (serial: number) => new Map([[4_000, serial]])
const grant = (user: string, unit: number, token = 1, more: object = {}) => {
  return { product: 4_000, user, group: '01', unit, token, status: 'inUse', ...more }
}
const refused = (operation: object, cause: string, detail: object): Happening =>
  asked(1, { ok: false, cause, detail } as Result, { operation: operation as CommandRequest })

t.test('somebody who has a lock or a code, and of whom the events say something else', async (t) => {
  const see = (log: Happening[], ...holders: number[]) =>
    complaints(
      (complain) => new Holdings(complain),
      (checker) => {
        const held = holders.map((session) => ({ session, owner: 'u' }))
        const ledger = ledgerWith({ 'lock.get': { holders: held }, 'semaphore.get': { holders: held } })
        checker.happened(n1, step(1, log, { ledger }))
      },
    )
  const of = (kind: LedgerEvent['kind'], session = 1) => event(kind, { session })
  t.same(see([of('lock.granted'), of('lock.released'), of('lock.granted', 2)], 2), [])
  t.match(see([of('lock.granted'), of('lock.granted', 2)], 2), [
    /2 u has .*; by the events it is 1 u and 2 u/,
  ])
  t.match(see([of('lock.granted'), of('lock.released')], 1), [/1 u has .*; by the events it is nobody/])
  t.same(see([of('semaphore.granted'), of('semaphore.released')], 1), [], 'other permits are left')
  t.match(see([of('semaphore.granted')]), [/nobody has/])
  t.same(see([of('code.reserved'), of('code.released'), of('code.reserved', 2)]), [])
  t.match(see([of('code.reserved'), of('code.reserved', 2)]), [/reserved for 2 u, and 1 u has it/])
  t.match(see([of('code.released')]), [/released by 1 u, and nobody has it/])
})

t.test('a lock that does not rest after the end of a session', async (t) => {
  const see = (end: LedgerEvent['kind'], ms: number) =>
    complaints(
      (complain) => new LockDelay(complain),
      (checker) => {
        const operation = { op: 'session.open', lockDelayMs: 500 } as CommandRequest
        const opened = asked(1, { ok: true, value: { session: 1 } }, { operation })
        happened(checker, [opened], [event('lock.released'), event(end)])
        const log = [event('lock.granted', { session: 2 })]
        checker.happened(n1, step(3, log, { ledger: ledgerWith({}, ms) }))
      },
    )
  t.same(see('session.closed', 0), [])
  t.same(see('session.expired', 500), [])
  t.match(see('session.expired', 499), [/rests for 1 ms more/])
  t.match(see('session.ended', 0), [/x is given to 2, and rests for 500 ms more/])
})

t.test('a consumer with two units, and two with one', async (t) => {
  const see = (...grants: object[]) =>
    complaints(
      (complain) => new Consumers(complain, new Map([[4_000, ['user', 'group']]])),
      (checker) => {
        const ledger = ledgerWith({ 'license.grants': { grants } })
        checker.happened(n1, step(1, [granted('4000', 1)], { ledger }))
      },
    )
  t.same(see(grant('ana', 1), grant('ANA', 1), grant('bia', 2), grant('ana', 3, 1, { taken: 0 })), [])
  t.match(see(grant('ana', 1), grant('ANA', 2)), [/ana 01 has the units 1 and 2/])
  t.match(see(grant('ana', 1), grant('bia', 1)), [/share unit 1/])
})

t.test('units against the rules of the administrator', async (t) => {
  const see = (rule: object, grants: object[], used = grants.length) =>
    complaints(
      (complain) => new Rules(complain, units),
      (checker) => {
        const operation = {
          op: 'license.rules',
          rules: [{ product: 0, ...rule }],
        } as unknown as CommandRequest
        happened(checker, [key, asked(1, { ok: true, value: {} }, { operation })])
        const products = [{ product: 4_000, used, lingering: 0 }]
        const ledger = ledgerWith({ 'license.grants': { grants }, 'license.list': { products } })
        checker.happened(n1, step(2, [granted('4000', 1, 7)], { ledger }))
      },
    )
  const ana = { type: 'user', value: 'ana' }
  const all = { type: 'all', value: '' }
  t.same(see({ kind: 'exclude', subject: ana }, [grant('ana', 1, 3), grant('bia', 2, 7)]), [])
  t.match(see({ kind: 'exclude', subject: ana }, [grant('ana', 1, 7)]), [/ana gets 4000 against exclude/])
  t.same(see({ kind: 'max', subject: all, amount: 1 }, [grant('ana', 1, 3), grant('ana', 1, 7)]), [])
  t.match(see({ kind: 'max', subject: all, amount: 1 }, [grant('ana', 1, 3), grant('bia', 2, 7)]), [/2 of 1/])
  t.same(see({ kind: 'reserve', subject: ana, amount: 1 }, [grant('bia', 1, 7)]), [])
  t.match(see({ kind: 'reserve', subject: ana, amount: 1 }, [grant('bia', 1, 7)], 2), [/1 kept for others/])
})

t.test('a named user who loses the unit without a word, and more users than units', async (t) => {
  const see = (log: Happening[], ...users: string[]) =>
    complaints(
      (complain) => new NamedUsers(complain, { product: 4_000, contract: units }),
      (checker) => {
        const named = users.map((user) => ({ user, assigned: true }))
        const ledger = ledgerWith({ 'license.named': { named }, 'license.grants': { grants: [] } })
        checker.happened(n1, step(1, [key, ...log], { ledger }))
      },
    )
  const of = (kind: LedgerEvent['kind'], value: string) => event(kind, { name: '4000', value })
  const [ana, bia, caio] = ['ana', 'bia', 'caio'].map((user) => of('license.assigned', user))
  t.same(see([ana!, bia!, of('license.unassigned', 'ana'), caio!], 'caio', 'bia'), [])
  t.match(see([ana!, bia!], 'bia'), [/is for bia; by the events it is for ana bia/])
  t.match(see([ana!, bia!, caio!], 'ana', 'bia', 'caio'), [/ana bia caio have 2 units/])
})

t.test('a refusal of what is free', async (t) => {
  const see = (
    operation: object,
    cause: string,
    detail: object,
    answers: { readonly [op: string]: unknown },
  ) =>
    complaints(
      (complain) => new Refusals(complain, units),
      (checker) => {
        happened(checker, [key])
        const log = [refused(operation, cause, detail)]
        checker.happened(n1, step(2, log, { ledger: ledgerWith(answers) }))
      },
    )
  const lock = (holders: object[]) =>
    see({ op: 'lock.acquire' }, 'held', { name: 'x' }, { 'lock.get': { holders, queue: [] } })
  t.same(lock([{ session: 2 }]), [])
  t.match(lock([]), [/x is free/])
  const again = complaints(
    (complain) => new Refusals(complain, units),
    (checker) => {
      const log = [refused({ op: 'lock.acquire' }, 'held', { name: 'x' })]
      for (const [at, holders] of [[{ session: 2 }], []].entries())
        checker.happened(
          n1,
          step(at + 1, log, { ledger: ledgerWith({ 'lock.get': { holders, queue: [] } }) }),
        )
    },
  )
  t.same(again, [], 'who asks again gets the first answer')
  const permits = (used: number) => {
    const semaphore = { total: 3, used, queue: [] }
    return see(
      { op: 'semaphore.acquire', permits: 2 },
      'noPermits',
      { name: 'x' },
      { 'semaphore.get': semaphore },
    )
  }
  t.same(permits(2), [])
  t.match(permits(1), [/2 permits of x are free/])
  const code = (codes: object[]) =>
    see({ op: 'code.reserve', code: 'C1' }, 'codeHeld', { code: 'C1' }, { 'code.list': { codes } })
  t.same(code([{ code: 'C1' }]), [])
  t.match(code([]), [/C1 is free/])
  const unit = (used: number) => {
    const tried = [{ product: 4_000, outcome: 'exhausted' }]
    const products = [{ product: 4_000, used, queued: 0 }]
    return see({ op: 'license.checkout', units: 1 }, 'exhausted', { tried }, { 'license.list': { products } })
  }
  t.same(unit(2), [])
  t.match(unit(1), [/1 units of 4000 are free/])
})

t.test('a session or a reservation that outlives its end', async (t) => {
  const see = (show: (checker: Overdue) => void) =>
    complaints(
      (complain) => new Overdue(complain, () => clock.nowMs),
      (checker) => {
        clock.nowMs = 1_000
        checker.serving()
        show(checker)
      },
    )
  const endings = [{ session: { id: 1 }, goneMs: 500 }] as unknown as Ending[]
  const live = [
    { session: 1, ttlMs: 2_000 },
    { session: 2, ttlMs: 2_000 },
  ]
  const sessionsAt = (ms: number) =>
    see((checker) => {
      clock.nowMs = ms
      checker.sessions(live, { endings })
    })
  t.same(sessionsAt(4_000), [], 'a new leader gave it all of its time')
  t.match(sessionsAt(4_010), [/session 1 is there 10 ms after its end/])
  const resumed = see((checker) => {
    clock.nowMs = 1_500
    happened(checker, [event('session.resumed')])
    clock.nowMs = 4_010
    checker.sessions(live, { endings })
  })
  t.same(resumed, [], 'the last word of its client was applied late')
  const reserve = { op: 'sequence.reserve', name: 'x' }
  const result = { value: '7', expiresInMs: 300 }
  const calls = [
    { session: { id: 1 }, user: 'u', request: reserve, outcome: 'done', returnMs: 1_200, result },
  ]
  const numbersAt = (ms: number) =>
    see((checker) => {
      clock.nowMs = ms
      const reserved = [{ value: '7', session: 1, owner: 'u' }]
      checker.numbers({ name: 'x', reserved } as never, { calls: calls as unknown as Call[] })
    })
  t.same(numbersAt(2_500), [])
  t.match(numbersAt(2_501), [/7 of x is reserved 1 ms after its end/])
  calls.push({ ...calls[0]!, outcome: 'unknown' })
  t.same(numbersAt(2_501), [], 'it may be the number of the answer that was lost')
})
