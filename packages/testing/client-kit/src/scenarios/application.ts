import { describeOutcome, type Outcome } from '../driver.ts'
import { type AnyStage, patienceMs, type Scenario, Unexpected, Unsupported, until } from '../stage.ts'

// What an application does to its client: callers leave, deadlines pass, and thread pools fill up.

const busyTtlMs = 4_500
const counter = { name: 'invoices', scope: { company: '', branch: '' } }
const reserve = { ...counter, spec: { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } }

/** What only one owner can have, and the fields that ask for it. */
const grants: Readonly<Record<string, object>> = {
  'lock.acquire': { locks: [{ name: 'a', mode: 'exclusive' }], waitMs: 0 },
  'semaphore.acquire': { name: 'reports', permits: 1, total: 1, waitMs: 0 },
  'code.reserve': { code: 'SC5000123' },
}

export const application: readonly Scenario<AnyStage>[] = [
  {
    name: 'left-queue',
    expects: 'a caller that gives up its wait leaves the queue, and holds up nobody',
    isParallel: true,
    async run({ driver, open, done, lock, whenWaiting }) {
      const shared = { locks: [{ name: 'a', mode: 'shared' }], waitMs: patienceMs }
      await open()
      await done('lock.acquire', { ...shared, owner: 'reader' })
      const call = driver.begin('lock.acquire', lock('a', -1))
      await Promise.race([whenWaiting('a'), call.outcome])
      await cancel(call)
      const outcome = await call.outcome
      if (!isCanceled(outcome)) throw new Unexpected(`the wait ended with ${describeOutcome(outcome)}`)
      // A reader does not overtake a writer that waits.
      await done('lock.acquire', { ...shared, owner: 'later' })
      return 'the request behind it was granted'
    },
  },
  {
    name: 'left-grant',
    expects: 'a grant that crosses a cancellation reaches the caller, or is given back',
    isParallel: true,
    async run(stage) {
      const { open, ask, done } = stage
      await open()
      for (const [op, fields] of Object.entries(grants)) {
        if (!isCanceled(await leave(stage, op, fields))) continue
        await until(`${op} was canceled, and its grant stays held`, async () => {
          return (await ask(op, { ...fields, owner: 'u2' })).kind === 'ok'
        })
      }
      if (isCanceled(await leave(stage, 'sequence.reserve', reserve))) {
        await until('sequence.reserve was canceled, and its number stays reserved', async () => {
          const { value } = await done('sequence.reserve', { ...reserve, owner: 'u2' })
          await done('sequence.rollback', { ...counter, owner: 'u2', value })
          return value === '000001'
        })
      }
      return 'no lock, permit, code or number was left to a caller that had gone'
    },
  },
  {
    name: 'left-final',
    expects: 'a call that cannot be undone waits for its answer after a cancellation, and reports it',
    isParallel: true,
    async run(stage) {
      const { open, done, numbers } = stage
      await open()
      const { value } = await done('sequence.reserve', { ...reserve, owner: 'u1' })
      const calls = {
        'sequence.depart': { ...counter, value, document: 'key' },
        'sequence.confirm': { ...counter, value },
        'sequence.next': numbers(),
      }
      for (const [op, fields] of Object.entries(calls)) {
        const outcome = await leave(stage, op, fields)
        if (outcome.kind !== 'ok')
          throw new Unexpected(`${op} was done, and ended with ${describeOutcome(outcome)}`)
      }
      return 'depart, confirm and next reported that they were done'
    },
  },
  {
    name: 'past-deadline',
    expects: 'a wait that is computed from a deadline that has passed is no wait',
    async run({ open, ask, lock, take }) {
      await open()
      await take('a')
      const outcome = await ask('lock.acquire', lock('a', -20))
      if (outcome.kind === 'refused' && outcome.cause === 'held') return 'refused with held'
      throw new Unexpected(`a wait of -20 ms ended with ${describeOutcome(outcome)}`)
    },
  },
  {
    name: 'full-pool',
    expects: 'an application whose shared threads are all busy keeps its session, and hears of its loss',
    isParallel: true,
    isTimed: true,
    async run({ open, ask, done, renewals, endSession }) {
      await open({ ttlMs: busyTtlMs })
      await done('busy')
      let lost: Outcome | undefined
      void ask('whenLost').then(
        (outcome) => {
          lost = outcome
        },
        () => undefined,
      )
      const before = renewals()
      await until('the session was not renewed', async () => renewals() > before || lost !== undefined)
      if (lost !== undefined) throw new Unexpected('the session was lost beside a healthy cluster')
      await endSession()
      await until('the loss of the session was not reported', async () => lost !== undefined)
      return 'the session was renewed, and its end was reported'
    },
  },
]

/** The caller leaves after the cluster has done the request, and before the answer arrives. */
async function leave({ driver, holdAnswers }: AnyStage, op: string, fields: object): Promise<Outcome> {
  let send = (): void => undefined
  const canceled = new Promise<void>((resolve) => {
    send = resolve
  })
  const isDone = new Promise<void>((resolve) =>
    holdAnswers(op, () => {
      resolve()
      return canceled
    }),
  )
  const call = driver.begin(op, { ...fields, owner: 'u1' })
  await Promise.race([isDone, call.outcome])
  await cancel(call)
  send()
  const outcome = await call.outcome
  if (outcome.kind === 'ok' || isCanceled(outcome)) return outcome
  throw new Unexpected(`${op} ended with ${describeOutcome(outcome)}`)
}

async function cancel(call: { cancel(): Promise<Outcome> }): Promise<void> {
  const outcome = await call.cancel()
  if (outcome.kind === 'unsupported') throw new Unsupported('the driver has no cancel')
  if (outcome.kind !== 'ok') throw new Unexpected(`cancel ended with ${describeOutcome(outcome)}`)
}

function isCanceled(outcome: Outcome): boolean {
  return outcome.kind === 'failed' && outcome.reason === 'canceled'
}
