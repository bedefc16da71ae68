// Needs: vendor
import { schemaOf } from '@tranca/license-key/shape'
import t from 'tap'
import { actions, reads } from '../src/server/all-routes.ts'
import { type Browser, customer, openHands } from './kit/service.ts'

const text = (size: number, letter = 'a') => letter.repeat(size)
const nasty: readonly unknown[] = [
  null,
  'a\u0000b',
  '\ud800',
  "'; drop table people; --",
  text(4_000),
  2 ** 53,
  { constructor: 1, toString: [null] },
  'acme-1',
]

t.test('no question makes the service fail, whatever is in its fields', async (t) => {
  const hands = await openHands()
  t.teardown(() => hands.close())
  const ana = await customer(hands, 'acme')
  const desk = await hands.person('renata@vendor.example', { desk: 'supervisor' })
  const bad: string[] = []
  const send = async (browser: Browser, path: string, body?: string) => {
    const init = body === undefined ? {} : { method: 'POST', body }
    const error = await browser.fetch(path, init).then(
      () => undefined,
      (thrown: { status?: number; code?: string }) => thrown,
    )
    if (error !== undefined && (error.status ?? 500) >= 500)
      bad.push(`${path} ${body?.slice(0, 200)}: ${hands.log.at(-1)?.slice(0, 300)}`)
  }
  // These would end the test: the person who asks loses what it takes to ask.
  const skipped = new Set(['removePerson', 'changeRole', 'resetSecondFactor', 'mergeCustomers'])
  const all = { ...actions, signIn: undefined, setPassword: undefined, forgotPassword: undefined }
  for (const [name, route] of Object.entries(all)) {
    if (skipped.has(name)) continue
    const { properties = {} } = (route ? schemaOf(route.check) : {}) as {
      properties?: Record<string, unknown>
    }
    const fields = route ? Object.keys(properties) : ['email', 'password', 'token', 'code']
    const browser = route?.for.startsWith('desk.') ? desk : ana
    const bodies = nasty.map((value) =>
      JSON.stringify(Object.fromEntries(fields.map((field) => [field, value]))),
    )
    await Promise.all([...bodies, '[]', '{'].map((body) => send(browser, name, body)))
  }
  for (const [name, route] of Object.entries(reads)) {
    const { properties = {} } = schemaOf(route.check) as { properties?: Record<string, unknown> }
    const browser = route.for.startsWith('desk.') ? desk : ana
    for (const value of nasty) {
      const query = new URLSearchParams(
        Object.keys(properties).map((field) => [
          field,
          typeof value === 'string' ? value : JSON.stringify(value),
        ]),
      )
      await send(browser, `${name}?${query}`)
    }
  }
  t.same(bad, [])
})
