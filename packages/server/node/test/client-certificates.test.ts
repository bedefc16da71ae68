import t from 'tap'
import { limits } from '../src/limits.ts'
import { ClientCertificates } from '../src/security/client-certificates.ts'

const old = { name: 'erp', role: 'client', endMs: 5, authority: 'old' }
const renewed = { ...old, endMs: 9, authority: 'new' }

function watched() {
  const clock = { nowMs: 1_000, wallMs: () => clock.nowMs }
  const certificates = new ClientCertificates(clock)
  const listed = () => certificates.list().map(({ authority, isConnected }) => [authority, isConnected])
  return { certificates, clock, listed }
}

await t.test('an old certificate counts until its last connection has closed', async (t) => {
  const { certificates, listed } = watched()
  const [first, second] = [{}, {}]
  certificates.opened(first, old)
  certificates.opened(second, renewed)
  t.strictSame(listed(), [
    ['old', true],
    ['new', true],
  ])
  certificates.closed(first)
  certificates.closed(second)
  t.strictSame(listed(), [['new', false]])
})

await t.test(
  'a gateway that connects again for an idle caller does not bring its certificate back',
  async (t) => {
    const { certificates, clock, listed } = watched()
    certificates.used(renewed, 1)
    clock.nowMs += 100
    certificates.used(old, 500)
    t.strictSame(listed(), [['new', false]])
    certificates.used(old, 1)
    t.strictSame(listed(), [['old', false]], 'the client has used it again')
  },
)

await t.test('clients that have left are forgotten, after a time and beyond a number', async (t) => {
  const { certificates, clock, listed } = watched()
  certificates.opened({}, old)
  for (let at = 0; at <= limits.clientCertificatesMax; at++)
    certificates.used({ ...renewed, name: `erp-${at}` })
  t.equal(listed().length, limits.clientCertificatesMax)
  clock.nowMs += limits.clientCertificateMemoryMs
  t.strictSame(listed(), [['old', true]])
})
