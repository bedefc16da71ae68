// Needs: cluster, curl
import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import { openAdmin } from '@tranca/client'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import { type Manual, todaysManual, tryOldSample } from '@tranca/tool/last-manual'
import t, { type Test } from 'tap'
import { startPlace } from './kit.ts'

// The examples of docs/http.md, pasted one after the other as the page says.

t.setTimeout(800_000)

const missing = ['curl', 'jq', 'bash'].filter((name) => spawnSync(name, ['--help']).error !== undefined)
const takesJson = String(spawnSync('curl', ['--help', 'all']).stdout).includes('--json')
const skip =
  missing.length > 0 ? `not installed here: ${missing.join(', ')}` : !takesJson && 'curl is older than 7.82'

/** Not every system has the program. */
const uuidgen = 'command -v uuidgen >/dev/null || uuidgen() { cat /proc/sys/kernel/random/uuid; }\n'

const license = exampleLicense({
  products: [{ id: 4_000, name: 'Full', nature: 'concurrent', quantity: 50, consumerKey: ['user'] }],
  features: [],
})

/** Commands and answers, in the order of the page. */
function blocksOf(manual: Manual, page = 'http.md') {
  const text = manual(`docs/${page}`)
  return [...text.matchAll(/```(sh|json)\n(.*?)```/gs)].map(([, kind, code]) => ({ kind, code: code! }))
}

async function tryExamples(t: Test, blocks: ReturnType<typeof blocksOf>): Promise<void> {
  const vendor = generateKeyPair()
  t.testdir({ 'vendor.pem': vendor.publicKeyPem })
  const { gateway, address } = await startPlace(t, { config: { license: { vendorPublicKey: 'vendor.pem' } } })
  const admin = openAdmin([address], { deadlineMs: 60_000 })
  await admin.request({ op: 'key.install', file: formatKeyFile(signKey(license, vendor.privateKeyPem)) })
  await admin.close()

  const examples = blocks.filter(({ kind }) => kind === 'sh').map(({ code }) => code)
  const script = uuidgen + examples.map((code) => `${code}printf '\\036'\n`).join('')
  const own = script.replaceAll('http://127.0.0.1:8080', gateway.url)
  const { stdout } = await promisify(execFile)('bash', ['-euc', own])
  const answers = stdout.split('\x1e')
  let last = -1
  for (const { kind, code } of blocks) {
    if (kind === 'sh') last += 1
    else t.match(JSON.parse(answers[last]!), patternOf(JSON.parse(code)), examples[last]!)
  }
  t.equal(last + 1, examples.length)
}

await t.test('each example answers what the page shows', { skip }, async (t) => {
  await tryExamples(t, blocksOf(todaysManual))
  await tryOldSample(t, 'http', blocksOf, tryExamples)
})

await t.test('both languages have the same examples', async (t) => {
  const commands = (page: string) => blocksOf(todaysManual, page).filter(({ kind }) => kind === 'sh')
  t.same(commands('pt-BR/http.md'), commands('http.md'))
})

/** Numbers, tickets and what has three points differ from run to run; the sentences are those of the command line. */
function patternOf(shown: unknown, name = ''): unknown {
  if (typeof shown === 'number') return name === 'status' ? shown : Number
  if (name === 'detail') return String
  if (name === 'ticket') return /^[0-9A-Z]{4}-[0-9A-Z]{4}$/
  if (typeof shown === 'string') return shown.split('...')[0]
  if (Array.isArray(shown)) return shown.map((one) => patternOf(one))
  if (typeof shown !== 'object' || shown === null) return shown
  return Object.fromEntries(Object.entries(shown).map(([key, value]) => [key, patternOf(value, key)]))
}
