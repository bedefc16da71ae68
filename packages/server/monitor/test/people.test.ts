import type { Admin } from '@tranca/client'
import t from 'tap'
import { hashPassword, people } from '../src/server/index.ts'
import { readUserOrCopy } from '../src/server/local-user.ts'

t.test('a password is right for its person only', async (t) => {
  const hash = await hashPassword('correta e longa é')
  t.match(hash, /^\$argon2id\$v=19\$m=19456,t=2,p=1\$/)
  t.not(await hashPassword('correta e longa é'), hash, 'another salt each time')
  let known = hash
  const asked: string[] = []
  const admin = {
    async request({ name }: { name: string }) {
      asked.push(name)
      return name === 'ana' ? { role: 'keyUser', password: known } : { role: 'monitor', password: '' }
    },
  } as unknown as Admin
  const ana = await people.check(admin, 'ana', 'correta e longa é')
  t.match(ana, { who: { name: 'ana', role: 'keyUser' } })
  t.same(await people.find(admin, 'ana'), ana)
  t.equal(await people.find(admin, 'nobody'), undefined)
  t.ok(await people.check(admin, 'ana', 'correta e longa e\u0301'), 'as another keyboard writes it')
  t.equal(await people.check(admin, 'ana', 'correta e longa'), undefined)
  t.equal(await people.check(admin, 'nobody', 'nobody has this password'), undefined)
  known = await hashPassword('outra senha comprida')
  t.not((await people.find(admin, 'ana'))?.mark, ana?.mark, 'a new password can be told from the old one')
  asked.length = 0
  for (const [name, password] of [
    ['', 'x'],
    ['n'.repeat(129), 'x'],
    ['ana', 'p'.repeat(1_000_000)],
  ] as const) {
    t.equal(await people.check(admin, name, password), undefined)
  }
  t.same(asked, [], 'what cannot be right costs nothing')
})

t.test('the newest copy counts, and none while a slow member leads', async (t) => {
  const read = (role: string) => {
    let answer = (_user: object): void => undefined
    let looks = 0
    const admin = {
      request: () => new Promise((resolve) => (answer = resolve)),
      async statusOfAll() {
        if (++looks === 2) answer({ role: 'admin', password: 'of the leader' })
        return [7, 9].map((applied) => ({ ok: true, address: `at ${applied}`, status: { role, applied } }))
      },
      ask: async (address: string) => ({ role: 'admin', password: address }),
    } as unknown as Admin
    return readUserOrCopy(admin, 'ana', 0).then(({ hash, person }) => [hash, person.who.role])
  }
  t.strictSame(await read('follower'), ['at 9', 'monitor'])
  t.strictSame(await read('leader'), ['of the leader', 'admin'])
})
