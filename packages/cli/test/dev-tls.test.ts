// Needs: cluster
// `tranca dev --tls`, as a developer tries TLS: one flag, and the commands need nothing.

import { readFileSync } from 'node:fs'
import https from 'node:https'
import { join } from 'node:path'
import { connect, openAdmin, type RefusedError } from '@tranca/client'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { type DevSaid, type Started, startDev, tranca, trancaJson } from './kit.ts'

t.setTimeout(800_000)

interface Said extends DevSaid {
  readonly members: { readonly admin: string }[]
  readonly tls: {
    readonly ca: string
    readonly admin: { readonly cert: string; readonly key: string }
    readonly client: { readonly cert: string; readonly key: string }
  }
}

const state = t.testdir()
const here = { state }
const httpPort = String((await freePorts(1))[0])
let dev: Started

async function startWithTls(): Promise<Said> {
  const started = await startDev<Said>(
    join(state, 'dev'),
    { members: 2, args: ['--tls', '--http-port', httpPort] },
    here,
  )
  dev = started.dev
  return started.said
}

async function stopDev(): Promise<void> {
  dev.kill('SIGINT')
  await dev.ended
}
t.teardown(() => stopDev())

const pemOf = ({ ca, client }: Said['tls']) => ({
  ca: readFileSync(ca),
  cert: readFileSync(client.cert),
  key: readFileSync(client.key),
})

const said = await startWithTls()
const program = pemOf(said.tls)

await t.test(
  'the monitor has the port that was asked for, or the command says that it is taken',
  async (t) => {
    t.equal(new URL(said.http).port, httpPort)
    t.match(await tranca(['dev', '--temporary', '--http-port', httpPort], here), {
      code: exitCodes.usage,
      stderr: `another program uses the port ${httpPort}`,
    })
  },
)

await t.test('tranca comes in by itself, as an administrator', async (t) => {
  const members = await trancaJson<unknown[]>(['member', 'list'], here)
  t.equal(members.length, 2)
  const moved = await tranca(['drain', 'n1'], here)
  t.equal(moved.code, exitCodes.ok, moved.stderr)
})

await t.test('a program comes in with the certificate made for it, which is no administrator', async (t) => {
  const reach = { addresses: said.addresses, tls: program }
  const session = await connect({ ...reach, namespace: 'production', deadlineMs: 30_000 })
  await (await session.owner('u1').lock('SA1000001')).release()
  await session.close()
  const admin = openAdmin(said.addresses, reach)
  const refused = await admin.request({ op: 'leader.transfer' }).catch((error: RefusedError) => error)
  t.match(refused, { code: 'denied', detail: { role: 'client' } })
  await admin.close()
})

await t.test('nobody else comes in: without a certificate, or without TLS', async (t) => {
  const addresses = ['--addresses', said.addresses.join(','), '--timeout', '5s']
  // Each tries until its time is over.
  const [plain, bare] = await Promise.all([
    tranca(['lock', 'list', ...addresses], here),
    tranca(['lock', 'list', ...addresses, '--ca', said.tls.ca], here),
  ])
  t.not(plain.code, exitCodes.ok)
  t.match(plain.stderr, /expect TLS/)
  t.not(bare.code, exitCodes.ok)
  t.match(bare.stderr, /denied|certificate/)
})

await t.test('health is HTTPS', async (t) => {
  const code = await new Promise((resolve, reject) => {
    const url = `https://${said.members[0]!.admin}/livez`
    https.get(url, { ca: program.ca }, (answer) => resolve(answer.resume().statusCode)).on('error', reject)
  })
  t.equal(code, 200)
})

await t.test('after another start, a program that believed the authority goes on', async (t) => {
  await stopDev()
  const next = await startWithTls()
  t.same(next.addresses, said.addresses)
  t.same(readFileSync(next.tls.ca), program.ca)
  const session = await connect({
    addresses: next.addresses,
    tls: program,
    namespace: 'production',
    deadlineMs: 30_000,
  })
  t.equal(session.status, 'live')
  await session.close()
})
