import type { IncomingMessage, ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import { type Admin, TrancaError } from '@tranca/client'
import { Exchange } from '@tranca/http'
import t from 'tap'
import type { People } from '../src/callers/people.ts'
import { SignIns } from '../src/callers/sign-ins.ts'
import { limits } from '../src/limits.ts'

function signInsOf(check: People['check']) {
  const signIns = new SignIns(false, { check, find: async () => undefined }, async () => ({}) as Admin, {
    record() {},
  })
  return (name: string, password: string) => {
    const request = Object.assign(Readable.from([Buffer.from(JSON.stringify({ name, password }))]), {
      method: 'POST',
      url: '/v1/sign-in',
      headers: { 'content-type': 'application/json' },
      socket: { remoteAddress: '10.0.0.9' },
    })
    return signIns.read(new Exchange(request as unknown as IncomingMessage, {} as ServerResponse, String))
  }
}

t.test('an attempt that nobody has judged is none', async (t) => {
  let isLed = false
  const enter = signInsOf(async (_admin, name) => {
    if (!isLed) throw new TrancaError('noLeader', 'nobody leads')
    return { who: { name, role: 'monitor' }, mark: '' }
  })
  for (let times = 0; times < 10; times++) {
    await t.rejects(enter('ana', 'right'), { code: 'noLeader' })
  }
  isLed = true
  t.match(await enter('ana', 'right'), { kind: 'person' })
})

t.test('what can be no name or password is refused before anything is kept of it', async (t) => {
  const asked: string[] = []
  const enter = signInsOf(async (_admin, name) => {
    asked.push(name)
    return undefined
  })
  await t.rejects(enter('n'.repeat(1_000), 'x'), { code: 'invalid', detail: { field: 'name' } })
  await t.rejects(enter('ana', 'x'.repeat(1_000)), { code: 'invalid', detail: { field: 'password' } })
  await t.rejects(enter('n'.repeat(100_000), 'x'), { code: 'invalid', detail: { field: '(body)' } })
  t.same(asked, [])
})

t.test('so many at a time are looked at, and the others do not count as wrong', async (t) => {
  let judge = () => {}
  const judged = new Promise<void>((resolve) => (judge = resolve))
  const enter = signInsOf(async () => {
    await judged
    return undefined
  })
  const causes = Array.from({ length: limits.passwordsAtOnceMax + 10 }, (_, at) =>
    enter(`n${at}`, 'x').then(
      () => '',
      ({ code }: TrancaError) => code,
    ),
  )
  await Promise.all(causes.slice(limits.passwordsAtOnceMax))
  judge()
  const found = await Promise.all(causes)
  t.equal(found.filter((code) => code === 'busy').length, 10)
  t.equal(found.filter((code) => code === 'unauthenticated').length, limits.passwordsAtOnceMax)
})
