import t from 'tap'
import { granted } from './kit.ts'
import { keyBody, LicenseWorld } from './license-kit.ts'

t.test('the loss of one license of a bundle names its grant', async (t) => {
  const world = new LicenseWorld()
  granted(world.install(keyBody([1, 2].map((id) => ({ id, quantity: 1 })))))
  const client = world.open('erp')
  const who = { feature: '', user: 'ana', group: '', company: '', host: '', units: 1, mode: 'use' } as const
  const parts = [1, 2].map((product) => ({ op: 'license.checkout', product, ...who }) as const)
  const { results } = granted(client.do({ op: 'bundle', owner: 'ana', parts, waitMs: 0 }))
  const { grant } = (results as { grant: number }[])[1]!
  granted(client.do({ op: 'license.forceRelease', grant, reason: 'it hangs', coolDownMs: 0 }))
  t.strictSame(
    world.events.filter(({ kind }) => kind === 'license.revoked').map((event) => event.grant),
    [grant],
  )
})
