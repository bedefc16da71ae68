// Needs: vendor, faketime, time
// A real member refreshes its key at the real portal by itself. libfaketime moves the member's clock through the nights.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { addDays } from '@tranca/license-key'
import { until } from '@tranca/tool/until'
import { sampleCatalog } from '@tranca/vendor'
import t from 'tap'
import type { Case } from '../src/api/index.ts'
import { customer, openHands } from './kit/service.ts'

const tranca = join(import.meta.dirname, '../../../cli/bin/tranca.js')
const folder = mkdtempSync(join(tmpdir(), 'tranca-nightly-'))
const hands = await openHands()
const clockFile = join(folder, 'clock')
const today = '2026-12-01'

/** Sets the clocks of the portal and of the member to noon in São Paulo, some days after the first one. */
function setDay(days: number): void {
  hands.nowMs = Date.parse(`${addDays(today, days)}T12:00:00-03:00`)
  const seconds = Math.round((hands.nowMs - Date.now()) / 1_000)
  writeFileSync(`${clockFile}.next`, `${seconds < 0 ? '' : '+'}${seconds}\n`)
  renameSync(`${clockFile}.next`, clockFile)
}

setDay(0)
writeFileSync(join(folder, 'vendor.pem'), hands.publicKeyPem)
const vendor = ['--vendor-key', join(folder, 'vendor.pem'), '--vendor-service', hands.server.url]
const dev = spawn(process.execPath, [tranca, 'dev', '--temporary', ...vendor], {
  env: {
    ...process.env,
    LD_PRELOAD: globSync('/usr/lib/*/faketime/libfaketimeMT.so.1')[0]!,
    FAKETIME_TIMESTAMP_FILE: clockFile,
    FAKETIME_CACHE_DURATION: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    DONT_FAKE_MONOTONIC: '1',
  },
  stdio: ['pipe', 'pipe', 'inherit'],
})
t.teardown(async () => {
  if (dev.kill('SIGINT')) await once(dev, 'exit')
  await hands.close()
  rmSync(folder, { recursive: true, force: true })
})
const lines = createInterface({ input: dev.stdout })[Symbol.asyncIterator]()
const { addresses } = JSON.parse((await lines.next()).value!) as { addresses: readonly string[] }

async function run(...args: string[]): Promise<string> {
  const env = { ...process.env, TRANCA_LANG: 'en', TRANCA_ADDRESSES: addresses.join() }
  return (await promisify(execFile)(process.execPath, [tranca, ...args], { env })).stdout
}

interface Shown {
  readonly body: { readonly products: readonly { readonly quantity: number }[] }
  readonly validity: { readonly serial: number; readonly failure?: object }
}
const keyShown = async () => JSON.parse(await run('key', 'show', '-o', 'json')) as Shown
const validity = async () => (await keyShown()).validity
const signIn = () => hands.person('renata@vendor.example', { desk: 'supervisor' })
const casesNow = async () => ((await (await signIn()).fetch('list/cases')) as { rows: readonly Case[] }).rows
const { db } = hands.service.store

async function buy(quantity: number): Promise<void> {
  const owner = { customer: { id: 'acme' }, company: { taxId: 'acme-0001' } }
  const contract = {
    contract: 'acme-1',
    ...owner,
    validUntil: addDays(today, 365),
    products: [{ id: 10, quantity }],
  }
  await (await signIn()).do('importContracts', { contracts: [contract] })
}

const ana = await customer(hands, 'acme')
await buy(60)
const wish = { contract: 'acme-1', alias: 'Matriz', type: 'production', takesWholeContract: true } as const
const { id, code } = await ana.do('createInstallation', wish)
const installed = async () =>
  (await db.selectFrom('installations').select('installed').where('id', '=', id).executeTakeFirstOrThrow())
    .installed

await t.test('overnight, a member gets the units that were bought, and confirms its key', async (t) => {
  await run('activate', id, '--code', code)
  t.equal((await validity()).serial, 1)
  await buy(77)
  setDay(1)
  await until('the portal knows of the second key', async () => (await installed()) === 2)
  t.strictSame(
    (await keyShown()).body.products.map(({ quantity }) => quantity),
    [77],
  )
  const shown = await (await signIn()).ask('deskInstallation', { installation: id })
  t.strictSame(
    [shown.state, shown.validUntil, shown.lastRefreshMs],
    ['active', addDays(today, 31), hands.nowMs],
  )
})

await t.test(
  'a night with a fault at the vendor is seen on both sides, and the next one mends it',
  async (t) => {
    const text = readFileSync(sampleCatalog, 'utf8')
    const broken = {
      ...JSON.parse(text),
      products: [{ id: 10, name: 'Full user', nature: 'enabling' }],
      features: [],
      modules: [],
    }
    const row = {
      version: 1,
      text: JSON.stringify(broken),
      publishedMs: hands.nowMs,
      publishedBy: 'an earlier release',
    }
    await db.insertInto('catalogs').values(row).execute()
    setDay(2)
    await until('the member has noted the failure', async () => (await validity()).failure !== undefined)
    t.match(await validity(), { serial: 2, failure: { reason: /^serviceFault$/ } })
    await t.rejects(run('key', 'refresh'), /service has a fault/)
    t.strictSame(
      (await casesNow()).map(({ kind, installation }) => [kind, installation]),
      [['refreshFailed', id]],
    )
    await db.updateTable('catalogs').set({ text }).execute()
    setDay(3)
    await until('the portal knows of the third key', async () => (await installed()) === 3)
    t.equal((await validity()).failure, undefined)
    t.strictSame(await casesNow(), [])
  },
)
