import type { RequestOf, ResultOf } from '@tranca/protocol'
import t from 'tap'
import { type Client, GAPLESS, granted, SCOPE, World } from './kit.ts'
import { keyBody, LicenseWorld, take } from './license-kit.ts'

type Reserved = ResultOf<'sequence.reserve'>
type Draw = NonNullable<RequestOf<'sequence.reserve'>['others']>[number]
type Story = (client: Client) => readonly Draw[]

const counter = { name: 'nf', scope: SCOPE } as const
const terms = { op: 'sequence.reserve', ...counter, ttlMs: 10_000, database: 7 } as const
const users: readonly Draw[] = [{ owner: 'ana' }, { owner: 'bia' }, { owner: 'caio' }]

function drawOne(client: Client): { value: string; id: number } {
  const { value, id } = granted(client.do({ ...terms, owner: 'early' })) as Reserved
  return { value, id }
}

const rollBack = (client: Client, number: { value: string; id: number }, evidence: string): unknown =>
  granted(
    client.do({ op: 'sequence.rollback', owner: 'early', ...counter, ...number, evidence, database: 7 }),
  )

const stories: Readonly<Record<string, [spec: object, story: Story, served: number]>> = {
  'new numbers': [{}, () => users, 3],
  'a counter that ends': [{ start: '999998' }, () => users, 2],
  'a period': [{ reset: 'year', prefix: '{year}-' }, () => users, 3],
  'confirmations of each draw, one of them stale': [
    {},
    (client) => {
      const [one, two] = [drawOne(client), drawOne(client)]
      return [{ owner: 'ana' }, { owner: 'bia', confirm: [one, two] }, { owner: 'caio', confirm: [one] }]
    },
    3,
  ],
  'the confirmation of a draw that gets no number': [
    { start: '999998' },
    (client) => [{ owner: 'ana' }, { owner: 'bia', confirm: [drawOne(client)] }],
    1,
  ],
  'a number that is passed over': [
    {},
    (client) => {
      for (let failures = 0; failures < 12; failures++) rollBack(client, drawOne(client), 'duplicateKey')
      return users
    },
    3,
  ],
  'an authorized range that ends': [
    {},
    (client) => {
      const days = { validFrom: '2026-01-01', validUntil: '2026-12-31' }
      const ranges = [{ from: '000005', to: '000006', prefix: 'B', attachment: '', ...days }]
      granted(
        client.do({
          op: 'sequence.authorize',
          owner: 'admin',
          ...counter,
          ranges,
          reason: 'of the tax office',
        }),
      )
      return users
    },
    2,
  ],
}

for (const [title, [spec, story, served]] of Object.entries(stories)) {
  t.test(`a shared request does what single ones do: ${title}`, async (t) => {
    const [alone, shared] = [false, true].map((isShared) => {
      const world = new World()
      const client = world.open('erp')
      granted(client.do({ op: 'sequence.define', name: 'nf', spec: { ...GAPLESS, ...spec } }))
      const draws = story(client)
      const requests = isShared ? [{ ...draws[0]!, others: draws.slice(1) }] : draws
      const numbers = requests
        .map((request) => client.do({ ...terms, ...request }))
        .flatMap((result) => (result?.ok ? [result.value as Reserved] : []))
        .flatMap((first) => [first, ...(first.more ?? [])])
        .map(({ value, prefix, id, reissued, confirmed }) => ({ value, prefix, id, reissued, confirmed }))
      // Both logs get the same length.
      for (let entries = requests.length; entries < draws.length; entries++) world.begin()
      world.failOver()
      // Only the session and its answers show how many requests there were.
      return { numbers, rows: world.rows().filter(([key]) => !/^[as]\//.test(key)) }
    })
    t.equal(shared!.numbers.length, served)
    t.strictSame(shared, alone)
  })
}

t.test('with a count, the other draws are ignored', async (t) => {
  const request = { ...terms, spec: GAPLESS, owner: 'u', others: users }
  t.strictSame(granted(new World().open('erp').do({ ...request, count: 1 })).more, [])
})

t.test('a draw in the request of another owner keeps its license from being idle', async (t) => {
  const world = new LicenseWorld()
  granted(world.install(keyBody([{ id: 1, quantity: 2 }])))
  const client = world.open('erp')
  for (const owner of ['bia', 'idle']) take(client, 1, { owner, user: owner, idleMs: 60_000 })
  world.pass(40_000)
  granted(client.do({ ...terms, spec: GAPLESS, owner: 'ana', others: [{ owner: 'bia' }] }))
  world.pass(40_000)
  t.equal(world.used(1), 1)
})
