// Needs: cluster
// Ordinary acts of an administrator, with three units, must shut nobody out unnoticed.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import { generateKeyPair } from '@tranca/license-key'
import { dateIn, exampleLicense, fullProduct } from '@tranca/license-key/example'
import t from 'tap'
import { startTestCluster, tranca, trancaJson } from './kit.ts'
import { writeKeyFile } from './write-key-file.ts'

const vendor = generateKeyPair()
const state = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
const cluster = await startTestCluster(join(state, 'cluster'), 1, join(state, 'vendor.pem'))
t.teardown(() => cluster.close())
const { addresses } = cluster
const here = { state, addresses }
await trancaJson(['key', 'borrow-keypair', '--out', state], { state })
const config = join(state, 'cluster', 'n1.yml')
const setting = `license:\n  borrowKey: ${join(state, 'borrow-private.pem')}\n`
writeFileSync(config, readFileSync(config, 'utf8').replace(/^license:\n/m, setting))
await cluster.restart('n1')
const products = [{ ...fullProduct(3), consumerKey: ['user', 'group'] as const }]
const key = exampleLicense({ serial: 1, products, validUntil: dateIn(10), utcOffsetMinutes: 840 })
await trancaJson(['key', 'install', writeKeyFile(state, key, vendor), '--yes'], here)
const erp = await connect({ namespace: 'erp', addresses })
const signIn = (user: string, waitMs = 0) =>
  erp.owner(user).license(4000, { user, group: 'backoffice', waitMs })
const run = (line: string) => tranca(line.split(' '), here)
const json = <T>(line: string) => trancaJson<T>(line.split(' '), here)

async function setRules(text: string): Promise<void> {
  const file = join(state, 'rules.yml')
  writeFileSync(file, text)
  await trancaJson(['license', 'rules', '--set', file, '--yes'], here)
}

await t.test('reports keep homologation apart, and say from when they have data', async (t) => {
  await signIn('u1')
  const test = await connect({ namespace: 'erp', addresses, installation: 'homologation' })
  await Promise.allSettled([...'abcdef'].map((user) => test.owner(user).license(4000, { user })))
  t.match(await json('license report'), {
    peaks: { units: 1, connections: 1 },
    products: [{ total: 3, usedNow: 1, peak: 1, denied: 0 }],
    homologation: [{ total: 3, usedNow: 3, peak: 3, denied: 3 }],
  })
  for (const by of ['product', 'hour', 'company'])
    t.match(await json(`license usage --by ${by}`), [{ peak: 1, denied: 0 }], by)
  t.match(await json('license usage --homologation'), [{ peak: 3, denied: 3 }])
  t.match(await json('license top'), { length: 1 })
  t.match((await run('license usage')).stdout, /Homologation, which.*has data from/s)
  t.match(
    (await run('license report --from 2020-01-01 --to 2020-01-31 --export csv')).stderr,
    /has data from/,
  )
  for (const command of ['report', 'usage', 'top'])
    t.match((await run(`license ${command} --homologation`)).stdout, /^Homologation, which/m)
  await test.close()
})

await t.test('a report ends before the day of --to, and says so', async (t) => {
  const line = 'license report --from 2020-11-29 --to 2020-11-30'
  t.match(await json(line), { toMs: new Date(2020, 10, 30).getTime() })
  t.match((await run(line)).stderr, /ends before 2020-11-30/)
  t.equal((await run('license report --from 2020-11-01 --to 2020-11-31')).code, 2)
})

await t.test('doctor reports people who wait or are refused while units are free', async (t) => {
  await setRules('- { kind: reserve, product: 4000, subject: { type: group, value: finance }, amount: 2 }')
  const before = await run('doctor')
  const waiting = signIn("d'ávila", -1)
  await t.rejects(signIn('u3'), { code: 'reservedForOthers' })
  const { stdout, code } = await run('doctor')
  t.equal(code, before.code)
  t.match(stdout.replace(/\s+/g, ' '), /1 request waits .* a rule reserves .* 1 user is refused .* --user u3/)
  const advice = /tranca (license explain .*)/.exec(stdout)![1]
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${advice}`], { encoding: 'utf8' })
  t.match((await tranca(words.trim().split('\n'), here)).stdout, /finance/)
  await setRules('[]')
  await (await waiting).release()
  t.notMatch((await run('doctor')).stdout, /license explain/)
})

await t.test('a signed-in user borrows from a full product, through the named day', async (t) => {
  await setRules('- { kind: include, product: 4000, subject: { type: group, value: backoffice } }')
  await Promise.all([signIn('u2'), signIn('u3')])
  const loan = await json<{ borrow: string; untilMs: number }>(`license borrow 4000 u1 --until ${dateIn(3)}`)
  t.equal(loan.untilMs, Date.parse(`${dateIn(4)}T00:00`))
  await erp.owner('u1').release()
  t.match((await run('license explain 4000 --user u9 --group backoffice')).stdout, /tranca license borrowed/)
  await json(`license return ${loan.borrow}`)
  t.equal((await signIn('u1')).status, 'waived')
  await erp.owner('u3').release()
  const { endMs } = await erp.request({ op: 'license.validity' })
  t.match((await run(`license borrow 4000 u2 --until ${dateIn(20)}`)).stderr, /too late.*the license ends/s)
  const lastDay = new Date(endMs - 1).toLocaleDateString('sv')
  t.match(await json(`license borrow 4000 u4 --group backoffice --until ${lastDay}`), { untilMs: endMs })
})

await erp.close()
