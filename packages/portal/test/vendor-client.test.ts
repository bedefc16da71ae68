// Needs: vendor
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  generateKeyPair,
  parseKeyFile,
  proven,
  publicKeyOfPem,
  verifyKey,
  verifyValidation,
} from '@tranca/license-key'
import { checkRegister, run } from '@tranca/vendor'
import t from 'tap'
import { importRegister } from '../src/desk/import-register.ts'
import { codeAt, stepAt } from '../src/people/second-factor.ts'
import { openHands, password, secret } from './kit/service.ts'

t.test('tranca-vendor works alone on its file, and then as a client of the service', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-client-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  const hands = await openHands()
  t.teardown(() => hands.close())
  const file = (name: string) => join(folder, name)
  const vendor = async (args: readonly string[], env: Record<string, string> = {}) => {
    let [stdout, stderr] = ['', '']
    const code = await run(args, {
      stdout: { write: (text) => (stdout += text) },
      stderr: { write: (text) => (stderr += text) },
      env,
      now: () => hands.nowMs,
    })
    return { code, stdout, stderr }
  }
  const order = {
    format: 1,
    customer: { id: 'C-1', name: 'Padaria São João' },
    installationId: 'padaria',
    utcOffsetMinutes: -180,
    onlineValidation: { toleranceDays: 5 },
    products: [{ id: 10, quantity: 10, distribution: { production: 8, development: 2 } }, { id: 70 }],
  }
  writeFileSync(file('order.json'), JSON.stringify(order))

  // Alone, as until now.
  await vendor(['keypair', '--out', folder])
  const alone = {
    TRANCA_VENDOR_REGISTER: file('register.json'),
    TRANCA_VENDOR_PRIVATE_KEY: file('vendor-private.pem'),
  }
  t.equal((await vendor(['issue', '--order', file('order.json'), '--out', file('1.json')], alone)).code, 0)
  t.equal((await vendor(['emergency', '--installation', 'padaria', '--out', file('e.json')], alone)).code, 0)

  // The service takes the register over.
  const register = checkRegister(JSON.parse(readFileSync(file('register.json'), 'utf8')), '')
  await hands.marks.adopt(register)
  t.match(await importRegister(hands.service, register), { installations: 1, known: { length: 0 } })
  t.match(await importRegister(hands.service, register), { installations: 0, known: ['padaria'] })

  const email = 'renata@vendor.example'
  await hands.person(email, { desk: 'supervisor' })
  await hands.service.store.db.updateTable('people').set({ totpStep: 0 }).execute()
  writeFileSync(file('password'), `${password}\n`, { mode: 0o600 })
  const env = { TRANCA_VENDOR_SERVICE: hands.server.url, TRANCA_VENDOR_TOKEN: file('token') }
  const code = codeAt(secret, stepAt(hands.nowMs))
  t.match(await vendor(['list'], env), { code: 3, stderr: /token does not exist/ })
  const signIn = ['sign-in', '--email', email, '--password-file', file('password')]
  t.match(await vendor(signIn, env), { code: 1, stderr: /codeNeeded/ })
  t.match(await vendor([...signIn, '--code', code], env), { code: 0 })

  const keyOf = (text: string) => {
    const read = parseKeyFile(text)
    if (!read.ok || !verifyKey(read.key, hands.publicKeyPem).ok) throw new Error(text)
    return read.key.body
  }
  t.match((await vendor(['list'], env)).stdout, /padaria +Padaria São João +padaria +2 +/)
  const renewed = await vendor(['renew', '--installation', 'padaria'], env)
  t.match(renewed.stderr, /padaria serial 3: license from 2026-12-01 until 2027-07-31/)
  t.match(keyOf(renewed.stdout), {
    products: [{ id: 10, quantity: 10, distribution: { production: 8, development: 2 } }, { id: 70 }],
  })
  const phone = ['--caller', 'João', '--proof', 'called back', '--reason', 'storm']
  t.match(await vendor(['emergency', '--installation', 'padaria'], env), { code: 2, stderr: /--caller/ })
  const again = await vendor(['emergency', '--installation', 'padaria', ...phone], env)
  t.match(again, { code: 0, stderr: /emergency key 1 for 2026-12-01.*; 4 left/ })
  t.equal(keyOf(again.stdout).serial, 2, 'the key of today, which the register gave')
  writeFileSync(
    file('more.json'),
    JSON.stringify({ ...order, products: [{ id: 10, quantity: 12 }, { id: 70 }] }),
  )
  t.match(keyOf((await vendor(['issue', '--order', file('more.json')], env)).stdout), {
    products: [{ quantity: 12 }, {}],
  })

  // Next year's order takes nothing away before its day.
  const issueLater = (product: object, more: object = { validFrom: '2027-02-01', months: 12 }) => {
    const products = [{ id: 10, quantity: 10, ...product }]
    writeFileSync(
      file('later.json'),
      JSON.stringify({ ...order, installationId: 'later', products, ...more }),
    )
    return vendor(['issue', '--order', file('later.json')], env)
  }
  const extraUnits = [{ quantity: 2, validFrom: '2026-12-15', validUntil: '2027-01-15' }]
  t.notMatch((await issueLater({ extraUnits }, {})).stderr, /validFrom/)
  const distribution = { production: 6, development: 4 }
  for (const less of [{ quantity: 5 }, { extraUnits: [] }, { limitPerHost: 1 }, { distribution }]) {
    const { stdout, stderr } = await issueLater({ extraUnits, ...less })
    t.equal(stdout, '')
    t.match(stderr.replace(/\s+/g, ' '), /order.validFrom is "2027-02-01".*product 10.*Send it on 2027-02-01/)
  }
  t.match(keyOf((await vendor(['renew', '--installation', 'later'], env)).stdout), {
    products: [{ quantity: 10 }],
  })
  const larger = await issueLater({ quantity: 12 })
  t.match(larger.stderr, /validFrom is 2027-02-01, but/)
  t.match(keyOf(larger.stdout), { validFrom: '2026-12-01', validUntil: '2028-01-31' })
  writeFileSync(
    file('waits.json'),
    JSON.stringify({ ...order, installationId: 'waits', validFrom: '2027-02-01' }),
  )
  await vendor(['issue', '--order', file('waits.json')], alone)
  const withWaiting = checkRegister(JSON.parse(readFileSync(file('register.json'), 'utf8')), '')
  t.strictSame((await importRegister(hands.service, withWaiting)).waiting, [
    { installation: 'waits', validFrom: '2027-02-01' },
  ])

  // A mistyped year gets a warning, and an imported key beyond a gap is not renewed.
  t.match((await issueLater({ quantity: 12 }, { validFrom: '2037-02-01' })).stderr, /more than 6 years/)
  for (const validFrom of ['2026-12-01', '2037-12-01']) {
    const mistyped = { ...order, installationId: 'typo', validFrom, months: 12 }
    writeFileSync(file('typo.json'), JSON.stringify(mistyped))
    await vendor(['issue', '--order', file('typo.json')], alone)
  }
  const withGap = checkRegister(JSON.parse(readFileSync(file('register.json'), 'utf8')), '')
  t.strictSame((await importRegister(hands.service, withGap)).afterGap, [
    { installation: 'typo', validFrom: '2037-12-01' },
  ])
  const nextYear = await vendor(['renew', '--installation', 'typo', '--months', '12'], env)
  t.match(keyOf(nextYear.stdout), { validUntil: '2028-11-30' })

  // A site: its units come from the center.
  const delegation = { site: 'curitiba', publicKey: publicKeyOfPem(generateKeyPair().publicKeyPem) }
  const branch = { installationId: 'padaria-2', delegation, products: [{ id: 10, quantity: 0 }] }
  writeFileSync(file('site.json'), JSON.stringify({ ...order, ...branch }))
  t.match(keyOf((await vendor(['issue', '--order', file('site.json')], env)).stdout), {
    delegation,
    products: [{ id: 10, quantity: 0 }],
  })

  // One contract for two places.
  const split = (one: number, other: number) => {
    const share = (installationId: string, production: number) => ({
      installationId,
      products: [{ id: 10, production }],
    })
    const plan = { format: 1, installations: [share('filial-1', one), share('filial-2', other)] }
    writeFileSync(file('plan.json'), JSON.stringify(plan))
    const both = { ...order, contractId: 'filiais', installationId: 'filial-1', months: 4 }
    writeFileSync(file('both.json'), JSON.stringify(both))
    const files = ['--order', file('both.json'), '--plan', file('plan.json'), '--out', folder]
    return vendor(['split', ...files], env)
  }
  const unitsOf = (name: string) => keyOf(readFileSync(file(`${name}.key.json`), 'utf8'))
  t.match(await split(8, 3), { code: 1, stderr: /contractExceeded: product 10: 11 of 10/ })
  t.match(await split(7, 3), { code: 0, stdout: /filial-1-1.key.json .*\n.*filial-2-1.key.json/ })
  t.match(unitsOf('filial-1-1'), { products: [{ id: 10, quantity: 7 }, { id: 70 }] })
  const moved = await split(2, 8)
  t.match(moved, { code: 0, stderr: /filial-2 gets fewer units of product 10 now/ })
  t.match(unitsOf('filial-2-2'), { products: [{ id: 10, quantity: 3 }, {}] }, 'the others may be in use')

  const row = { day: '2026-11-30', product: 10, unitMs: 1, checkouts: 1, peak: 7, denied: 0 }
  const question = {
    installationId: 'padaria',
    serial: 3,
    cluster: 'srv',
    nonce: 'n'.repeat(16),
    usage: [row],
  }
  const validate = async (body: object = question) => {
    const response = await fetch(`${hands.server.url}/validate`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    })
    return { status: response.status, body: await response.json() }
  }
  const usage = () => hands.service.store.db.selectFrom('usage').select('peak').execute()
  t.match(verifyValidation((await validate()).body, hands.publicKeyPem), { ok: true, body: { serial: 3 } })
  t.same(await usage(), [], 'anybody may have sent it')
  const read = parseKeyFile(renewed.stdout)
  if (read.ok) await validate(proven(question, read.key.signature))
  t.match(await usage(), [{ peak: 7 }])
  t.equal((await vendor(['revoke', '--installation', 'padaria', '--reason', 'not paid'], env)).code, 0)
  t.match(await validate(), { status: 403, body: { error: { code: 'revoked', message: 'not paid' } } })
  t.match(await vendor(['renew', '--installation', 'padaria'], env), { code: 1, stderr: /revoked: not paid/ })
  t.equal((await vendor(['revoke', '--installation', 'padaria', '--lift'], env)).code, 0)
  t.equal((await validate()).status, 200)
  const soft = ['--soft', 'n1', '--soft-until', '2027-06-30', '--out', file('n1.hardlock')]
  const program = ['hardlock', 'program', '--installation', 'padaria', ...soft]
  t.match(await vendor(program, env), { code: 0, stdout: 'padaria: soft-n1 programmed\n' })
  t.match(await vendor(program, env), { code: 3, stderr: /exists/ })
  t.match(
    (await vendor(['hardlock', 'list', '--installation', 'padaria'], env)).stdout,
    'soft-n1  soft  original\n',
  )
  const hardlocked = keyOf((await vendor(['renew', '--installation', 'padaria'], env)).stdout)
  t.match(hardlocked, { hardlock: { original: 'soft-n1', softUntil: '2027-06-30' } })
  const request = fileURLToPath(
    new URL('../../../shared/hardlock/testdata/releases/9e11c363/n1.request', import.meta.url),
  )
  const term = ['--signed-by', 'Ana', '--document', '123', '--file', request]
  const answer = ['hardlock', 'answer', '--request', request, ...term]
  const answered = keyOf((await vendor([...answer, '--installation', 'padaria'], env)).stdout)
  const withTpm = { hardlock: { devices: [{ serial: 'soft-n1' }, { serial: /^tpm-/, tpmClone: /^.{400}/ }] } }
  t.match(answered, { ...withTpm, validUntil: (hardlocked as { validUntil: string }).validUntil })
  writeFileSync(file('other.json'), JSON.stringify({ ...order, installationId: 'with-tpm' }))
  const ordered = keyOf((await vendor([...answer, '--order', file('other.json')], env)).stdout)
  t.match(ordered, {
    installationId: 'with-tpm',
    hardlock: { original: /^tpm-/, devices: [{ tpmClone: /^.{400}/ }] },
  })
  const nowhere = { ...env, TRANCA_VENDOR_SERVICE: 'http://127.0.0.1:1' }
  t.match(await vendor(['list'], nowhere), { code: 9, stderr: /does not answer/ })
})
