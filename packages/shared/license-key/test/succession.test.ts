import t from 'tap'
import { exampleLicense } from '../src/example.ts'
import {
  formatKeyFile,
  generateKeyPair,
  KEY_FILE_FRAME_SIZE,
  type KeyPair,
  parseKeyFile,
  signKey,
  verifyKey,
} from '../src/index.ts'
import {
  keyIdOfLine,
  SUCCESSIONS_MAX,
  type Succession,
  signSuccession,
  withSuccessions,
} from '../src/internal.ts'

const [a, b, c, thief] = [generateKeyPair(), generateKeyPair(), generateKeyPair(), generateKeyPair()]
const chain = (...keys: KeyPair[]): Succession[] =>
  keys.slice(1).map((key, at) => signSuccession(keys[at]!.privateKeyPem, key.privateKeyPem))
const fileOf = (key: KeyPair, successions: readonly Succession[] = []) =>
  formatKeyFile(
    withSuccessions(signKey(exampleLicense({}, Date.UTC(2026, 0, 1)), key.privateKeyPem), successions),
  )

function verdict(file: string, configured: readonly KeyPair[], followed: readonly Succession[] = []): string {
  const read = parseKeyFile(file)
  const pem = configured.map(({ publicKeyPem }) => publicKeyPem).join('')
  const verified = read.ok ? verifyKey(read.key, pem, followed) : read
  return verified.ok ? 'ok' : `${verified.cause} ${verified.detail.succession ?? verified.detail.field}`
}

t.test('a chain leads from each of its keys to the last one', async (t) => {
  const file = fileOf(c, chain(a, b, c))
  for (const configured of [[a], [b], [c], [a, c], [thief, b]]) t.equal(verdict(file, configured), 'ok')
  t.equal(verdict(file, [a], chain(a, b)), 'ok')
  t.equal(verdict(fileOf(c), [a], chain(a, b, c)), 'ok', 'once followed, no file needs it')
  t.equal(verdict(fileOf(c), [a]), 'otherVendor keyId')
  t.equal(verdict(file, [thief]), 'otherVendor keyId')
  t.equal(keyIdOfLine(chain(a, b)[0]!.successor), b.keyId)
})

t.test('a retired key signs neither keys nor another successor', async (t) => {
  const followed = chain(a, b)
  t.equal(verdict(fileOf(a), [a], followed), 'otherVendor retired')
  t.equal(verdict(fileOf(a), [a, b], followed), 'otherVendor retired', 'also if the configuration has both')
  t.equal(verdict(fileOf(thief, chain(a, thief)), [a], followed), 'otherVendor rival')
  t.equal(verdict(fileOf(c, chain(a, thief, c)), [a], followed), 'otherVendor rival')
  t.equal(verdict(fileOf(a, chain(b, a)), [a], followed), 'otherVendor retired', 'there is no way back')
})

t.test('the configuration undoes the succession of a thief who came first', async (t) => {
  const followed = chain(a, thief)
  t.equal(verdict(fileOf(b, chain(a, b)), [a], followed), 'otherVendor rival')
  t.equal(verdict(fileOf(c, chain(a, b, c)), [b], followed), 'ok')
  t.equal(verdict(fileOf(thief, followed), [b], followed), 'otherVendor keyId')
})

t.test('a chain that is changed, out of order or too long is refused', async (t) => {
  const [first, second] = chain(a, b, c) as [Succession, Succession]
  const forged = { ...chain(thief, b)[0]!, predecessor: first.predecessor }
  const unasked = { ...chain(thief, b)[0]!, countersignature: first.countersignature }
  t.equal(verdict(fileOf(b, [forged]), [a]), 'damaged successions[0]')
  t.equal(verdict(fileOf(b, [unasked]), [b]), 'damaged successions[0]')
  t.equal(verdict(fileOf(c, [second, first]), [a]), 'damaged successions[0]')
  t.equal(verdict(fileOf(thief, [first]), [a]), 'damaged successions[0]')
  const weak = { ...first, predecessor: `MCowBQYDK2VwAyEA${'A'.repeat(43)}=` }
  t.equal(verdict(fileOf(b, [weak]), [b]), 'damaged successions[0]')
  const keys = Array.from({ length: SUCCESSIONS_MAX + 1 }, generateKeyPair)
  const longest = fileOf(keys.at(-1)!, chain(...keys))
  t.equal(verdict(longest, [keys[0]!]), 'ok')
  t.ok(longest.length - fileOf(a).length < KEY_FILE_FRAME_SIZE - 1_024)
  t.equal(verdict(fileOf(c, chain(...keys, c)), [keys[0]!]), 'invalid successions')
})
