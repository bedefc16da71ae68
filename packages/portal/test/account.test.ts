import t from 'tap'
import { accountActions } from '../src/server/account.ts'
import type { SignIns } from '../src/server/sign-ins.ts'

t.test('a link that nobody was given costs no hash and no transaction', async (t) => {
  const nothing: object = new Proxy(
    {},
    { get: (_, name) => (name === 'executeTakeFirst' ? async () => undefined : () => nothing) },
  )
  let changes = 0
  const store = { db: nothing, change: async () => void changes++ }
  const signIns = { service: { store, now: () => 0 } } as unknown as SignIns
  const body = { token: 'guessed', password: 'long enough' }
  await t.rejects(accountActions.setPassword(signIns, undefined as never, body), { code: 'unknown' })
  t.equal(changes, 0)
})
