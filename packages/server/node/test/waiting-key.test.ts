// Needs: cluster
import {
  addDays,
  dayStartMs,
  formatKeyFile,
  generateKeyPair,
  type LicenseKey,
  signKey,
} from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import { signSuccession, withSuccessions } from '@tranca/license-key/internal'
import t from 'tap'
import { TestCluster, until } from './cluster-kit.ts'

const vendor = generateKeyPair()
const license = { vendorPublicKey: `${t.testdir({ 'vendor.pem': vendor.publicKeyPem })}/vendor.pem` }
const first = exampleLicense({ serial: 1 })
const validFrom = addDays(new Date().toISOString().slice(0, 10), 30)
const current = { ...first, validUntil: addDays(validFrom, -1) }
const next = { ...first, serial: 2, validFrom, validUntil: addDays(validFrom, 365) }
const startMs = dayStartMs(validFrom, next.utcOffsetMinutes)

t.test(
  'a waiting key survives a restart and a new signing key, and takes over in an idle cluster',
  async (t) => {
    const cluster = await TestCluster.start(t, 1, { license, checkpoint: { entries: 1 } })
    const install = (body: LicenseKey) =>
      cluster.admin.request({ op: 'key.install', file: formatKeyFile(signKey(body, vendor.privateKeyPem)) })
    const validity = () => cluster.admin.request({ op: 'license.validity' }, { deadlineMs: 120_000 })
    await install(current)
    t.hasStrict(await install(next), { startsOn: validFrom, validity: 'valid' })
    await cluster.stopNode(1)
    await cluster.startNode(1)
    t.hasStrict(await validity(), { serial: 1, state: 'valid', coveredUntil: next.validUntil })
    // The calendar is never before the issue of a key, so this correction brings it close to midnight.
    const correction = { ...current, serial: 3, issuedAt: new Date(startMs - 300).toISOString() }
    const { privateKeyPem } = generateKeyPair()
    const successions = [signSuccession(vendor.privateKeyPem, privateKeyPem)]
    const file = formatKeyFile(withSuccessions(signKey(correction, privateKeyPem), successions))
    await cluster.admin.request({ op: 'key.install', file })
    await until('the take-over', async () => (await validity()).serial === 2)
    const owner = (await cluster.session()).owner('u1')
    t.equal((await owner.license(4_000, { user: 'ana' })).status, 'inUse')
    // A new leader checks the signature, which is that of the retired key.
    await cluster.stopNode(1)
    await cluster.startNode(1)
    t.hasStrict(await validity(), { serial: 2, state: 'valid' })
  },
)
