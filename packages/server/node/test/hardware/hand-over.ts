/**
 * Three members whose hardlocks are keys on the HID layer of a real kernel. Runs in the virtual machine of the package
 * hardlock (`npm run test:hardware`). Each check goes on where the one before has ended.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { expectedAnswer, makeVerifier } from '@tranca/hardlock'
import { plug, runChecks, type Secrets } from '@tranca/hardlock/testing/guest'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import type { Test } from 'tap'
import { TestCluster, until } from '../cluster-kit.ts'

/** Every instruction is emulated, and the machine below may be busy. */
const PATIENCE_MS = 60_000
const patience = { timeoutMs: PATIENCE_MS }
const timing = { heartbeatMs: 250, electionMs: 4_000 }
const directory = '/tmp/cluster'

const family = randomBytes(20)
const secrets: readonly Secrets[] = [1, 2].map(() => ({ family, device: randomBytes(20) }))
const serialOf = (id: number) => 2_000 + id
const verifiers = (secret: Buffer, count: number) =>
  Array.from({ length: count }, () => randomBytes(32)).map((challenge) =>
    makeVerifier(challenge, expectedAnswer(secret, challenge)),
  )

const vendor = generateKeyPair()
const vendorPublicKey = '/tmp/vendor.pem'
writeFileSync(vendorPublicKey, vendor.publicKeyPem)
const term = {
  term: 'T-1',
  signedBy: 'J. Souza',
  signedOn: '2026-01-01',
  registeredAt: '2026-01-01T12:00:00.000Z',
}
const key = exampleLicense({
  serial: 1,
  hardlockId: String(serialOf(1)),
  clones: [{ serial: String(serialOf(2)), ...term }],
  hardlock: {
    original: String(serialOf(1)),
    devices: secrets.map(({ device }, at) => {
      return { serial: String(serialOf(at + 1)), use: 'member', verifiers: verifiers(device, 32) }
    }),
    family: verifiers(family, 2),
  },
})

/** The kit's, without a test runner around it: the machine ends with this process. */
const nobody = { teardown: () => undefined, comment: () => undefined } as unknown as Test
const cluster = await TestCluster.prepare(nobody, 3, directory)
const unplugs = new Map<number, () => Promise<unknown>>()
const plugIn = async (id: number) => void unplugs.set(id, await plug(serialOf(id), secrets[id - 1]))

/** Who leads, as the third member sees it: it has no key, and checks those of the others. */
const witness = async () => {
  const { leader, hardlock } = await cluster.status(3)
  const proved = hardlock?.members.filter(({ mayLead }) => mayLead).map(({ id }) => id) ?? []
  return { leader: leader?.node, proved: proved.sort() }
}
/** The status shows each member's last periodic report, which can be older than a hand-over. */
async function untilOnlyProved(id: number) {
  await until(`only ${id} may lead`, async () => (await witness()).proved.join() === String(id), patience)
  assert.deepEqual(await witness(), { leader: id, proved: [id] })
}
const other = (id: number) => 3 - id
let first = 0

await runChecks({
  async 'three members, two with a key: one of these leads'() {
    for (const id of [1, 2]) await plugIn(id)
    const license = { vendorPublicKey }
    await Promise.all(
      [1, 2, 3].map((id) => {
        const devices = id === 3 ? [] : [{ driver: 'yubikey-hmac', serial: String(serialOf(id)) }]
        return cluster.startNode(id, { timing, license, hardlock: { devices, graceSeconds: 2 } })
      }),
    )
    await until('a leader', async () => (await witness()).leader !== undefined, patience)
    const file = formatKeyFile(signKey(key, vendor.privateKeyPem))
    await cluster.admin.request({ op: 'key.install', file }, { deadlineMs: PATIENCE_MS })
    await until(
      'both have proved their keys, and one leads',
      async () => {
        const { leader, proved } = await witness()
        first = leader ?? 0
        return proved.join() === '1,2' && proved.includes(first)
      },
      patience,
    )
  },

  async "the leader's key is unplugged: the other member takes over, and a client notices nothing"() {
    const session = await cluster.session({ ttlMs: PATIENCE_MS })
    const owner = session.owner('ana')
    const held = await owner.lock('order 1')
    await unplugs.get(first)!()
    let requests = 0
    await until(
      'the other member leads',
      async () => {
        await (await owner.lock(`order ${2 + requests++}`)).release()
        return (await witness()).leader === other(first)
      },
      patience,
    )
    await held.release()
    assert.ok(requests > 0)
    await untilOnlyProved(other(first))
  },

  async 'the key is plugged in again: its member may lead, and does not take the office back'() {
    await plugIn(first)
    await until('it has proved its key', async () => (await witness()).proved.join() === '1,2', patience)
    assert.equal((await witness()).leader, other(first))
  },

  async 'another key with the serial of the leader takes its place: it does not count'() {
    const leader = other(first)
    await unplugs.get(leader)!()
    await plug(serialOf(leader), { family: randomBytes(20), device: randomBytes(20) })
    await until('the first one leads again', async () => (await witness()).leader === first, patience)
    await untilOnlyProved(first)
  },
})
