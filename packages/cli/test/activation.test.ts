// Needs: cluster
// A customer's administrator activates a cluster, renews its key, and carries a request by hand.
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { fullProduct } from '@tranca/license-key/example'
import { StandInService } from '@tranca/license-key/stand-in'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { type Ran, startDev, tranca, trancaJson } from './kit.ts'

const service = new StandInService({ wallMs: Date.now, products: [fullProduct(3)] })
const { code, installationId, vendor } = service
const state = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
const here = { state }
let isDown = false
/** Answers in place of the service. */
let otherwise: ((text: string) => { status: number; body: string }) | undefined
const server = createServer((request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    if (isDown) return response.destroy()
    const { status, body } = (otherwise ?? ((text) => service.answer(text)))(Buffer.concat(chunks).toString())
    return response.writeHead(status).end(body)
  })
})
await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`

const licensed = ['--vendor-key', join(state, 'vendor.pem'), '--vendor-service', url]
const { dev } = await startDev(join(state, 'dev'), { members: 1, args: licensed }, here)
t.teardown(async () => {
  dev.kill('SIGINT')
  await dev.ended
  server.close()
  server.closeAllConnections()
})

/** The command ends so, and says this; nothing is wider than a terminal. */
async function expectRun(args: readonly string[], exit: number, ...says: readonly RegExp[]): Promise<Ran> {
  const ran = await tranca(args, here)
  const all = ran.stdout + ran.stderr
  t.equal(ran.code, exit, `${args.join(' ')}: ${all}`)
  for (const text of says) t.match(all, text, args.join(' '))
  return ran
}

await t.test('a wrong id is found by the command itself', async () => {
  const wrong = `${installationId.slice(0, -1)}${installationId.endsWith('0') ? '1' : '0'}`
  await expectRun(['activate', wrong, '--code', code], exitCodes.usage, /one of its characters is wrong/)
  await expectRun(['activate', installationId], exitCodes.usage, /--code/)
  await expectRun(['key', 'refresh'], exitCodes.refused, /no installation id yet/)
  t.equal(service.requests.length, 0)
})

await t.test('without internet, the first request is a file, too', async (t) => {
  const out = join(state, 'first.json')
  await expectRun(['activate', installationId, '--code', code, '--out', out], 0, /upload it at the portal/)
  t.match(JSON.parse(readFileSync(out, 'utf8')), { body: { kind: 'activate', installationId, code } })
  t.equal(service.requests.length, 0)
})

await t.test('activate, refresh, and what the commands say', async () => {
  await expectRun(
    ['activate', installationId.toLowerCase(), '--code', code],
    0,
    /Added: 4000 Full/,
    new RegExp(`This cluster is ${installationId} now. Key 1 is installed: valid`),
  )
  service.products = [fullProduct(5)]
  await expectRun(['key', 'refresh', '--dry-run'], 0, /^Full: 3 → 5$/m, /Nothing was changed/)
  await expectRun(['key', 'refresh', '--lang', 'pt-BR'], 0, /Mudam: 4000 Full/, /Próxima atualização: 20/)
  service.refusal = { cause: 'revoked', since: '2026-11-20', reason: 'not paid' }
  await expectRun(['key', 'refresh'], exitCodes.refused, /revoked the installation on 2026-11-20: not paid/)
  await expectRun(
    ['key', 'show'],
    0,
    /vendor refuses the key since .*: revoked/,
    /Mark of this cluster: \w{6}\./,
  )
  service.refusal = undefined
  otherwise = () => ({ status: 503, body: '{"type":"signingUnavailable","status":503}' })
  const fault = await expectRun(['key', 'refresh'], exitCodes.unreachable, /vendor's service has a fault/)
  t.notMatch(fault.stderr, /proxy/)
  const rotated = new StandInService({ wallMs: Date.now, products: [] })
  otherwise = (text) => rotated.answer(text)
  const names = new RegExp(`signs with key ${rotated.vendor.keyId}, which this cluster does not trust`)
  await expectRun(['key', 'refresh'], exitCodes.unreachable, names)
  otherwise = undefined
  isDown = true
  await expectRun(['key', 'refresh'], exitCodes.unreachable, /gave no valid answer.*tranca request/)
  isDown = false
})

await t.test('the request can be carried as a file, and typed as a code', async () => {
  const out = join(state, 'request.json')
  await expectRun(['request', '--out', out], 0, /upload it at the portal/)
  await expectRun(['request', '--out', out], exitCodes.usage, /exists/)
  const answer = join(state, 'authorization.key.json')
  writeFileSync(answer, service.answer(readFileSync(out, 'utf8')).body)
  await expectRun(['key', 'install', answer, '--yes'], 0, /is installed: valid/)
  await expectRun(['key', 'install', answer, '--yes'], exitCodes.refused)
  const typed = await expectRun(['request', '--code'], 0, /(\w{4}-){4}\w{4}\n/, /offline/, /[▀▄█]{10}/)
  for (const line of typed.stdout.split('\n')) t.ok(line.length <= 80, line)
})

await t.test('the vendor gets what the preview shows, and no more', async () => {
  const preview = await expectRun(['usage', 'preview'], 0)
  const { body } = JSON.parse(preview.stdout) as { body: { nonce: string } }
  service.needsUsage = true
  await expectRun(['usage', 'send'], 0, /has the use of all past days/)
  t.same(service.requests.at(-1), { ...body, trustedKeys: [vendor.keyId] })
  await expectRun(['usage', 'list'], 0, /terms of use require usage: it is sent with each refresh/)
  await expectRun(['usage', 'list', '--days', '400'], exitCodes.usage, /from 1 to 31/)
})

await t.test('an emergency key, and the end of the id', async () => {
  const out = join(state, 'emergency.json')
  const asked = ['key', 'emergency', '--reason', 'both servers burnt', '--out', out]
  await expectRun(asked, 0, /Emergency keys left in these three months: 4/)
  t.match(JSON.parse(readFileSync(out, 'utf8')), { body: { kind: 'emergency', installationId } })
  await expectRun(['key', 'emergency', '--reason', 'once more'], 0, /installed already/)
  await expectRun(['key', 'release'], exitCodes.usage, /Give TR-.* up\?/)
  await expectRun(['key', 'release', '--yes'], 0, /Its units are free/)
  const { validity } = await trancaJson<{ validity: object }>(['key', 'show'], here)
  t.match(validity, { state: 'restricted', reason: 'released' })
})
