// Needs: cluster
// May skip: needs Windows
// The TPM through the TPM Base Services. `npm run test:windows` puts a tbs.dll with swtpm behind it beside Node.
import { spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { expectedAnswer, makeCloneFile, makeVerifier, packClone, parseClusterRequest } from '@tranca/hardlock'
import { addDays, dayOf, formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import t from 'tap'

t.setTimeout(800_000)

const main = fileURLToPath(new URL('../../bin/tranca.js', import.meta.url))
const { TRANCA_TBS_PORT } = process.env
const skip = TRANCA_TBS_PORT === undefined && 'needs Windows with the tbs.dll of npm run test:windows'
const ADDRESS = '127.0.0.1:31557'

function tranca(args: readonly string[], env: Record<string, string> = {}) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...args], {
    encoding: 'utf8',
    env: { ...process.env, TRANCA_ADDRESSES: ADDRESS, TRANCA_TIMEOUT: '60s', ...env },
  })
  return { status, text: stdout + stderr }
}

/** The vendor's answer to the request in that file. */
function keyFor(requestFile: string, privateKeyPem: string): string {
  const [tpm] = parseClusterRequest(readFileSync(requestFile, 'utf8'), requestFile).tpms
  const secrets = { family: randomBytes(20), device: randomBytes(20) }
  const verifiers = (secret: Buffer, challenge = randomBytes(32)) => [
    makeVerifier(challenge, expectedAnswer(secret, challenge)),
  ]
  const { serial } = tpm!
  const tpmClone = packClone(makeCloneFile(tpm!, secrets))
  const today = dayOf(Date.now(), 0)
  return formatKeyFile(
    signKey(
      {
        ...{
          format: 1,
          kind: 'license',
          serial: 1,
          customer: { id: 'C-1', name: 'Acme' },
          installationId: 'acme',
        },
        ...{
          issuedAt: new Date().toISOString(),
          validFrom: today,
          validUntil: addDays(today, 30),
          utcOffsetMinutes: 0,
        },
        products: [{ id: 10, name: 'Full', nature: 'concurrent', quantity: 5 }],
        features: [],
        hardlockId: serial,
        hardlock: {
          original: serial,
          devices: [{ serial, use: 'member', verifiers: verifiers(secrets.device), tpmClone }],
          family: verifiers(secrets.family),
        },
      },
      privateKeyPem,
    ),
  )
}

await t.test('a machine without a TPM, and an account that may not use it', { skip }, async (t) => {
  const request = ['hardlock', 'tpm', 'request']
  t.match(tranca(request, { TRANCA_TBS_PORT: '0' }), { status: 1, text: /there is no TPM/ })
  t.match(tranca(request, { TRANCA_TBS_BLOCKED: '0x131' }), {
    status: 1,
    text: /0x80280400.*administrator rights/s,
  })
})

await t.test('a member leads with the TPM of Windows', { skip }, async (t) => {
  const vendor = generateKeyPair()
  const folder = t.testdir({
    'vendor.pem': vendor.publicKeyPem,
    'node.yml': `cluster: erp
id: 1
data: data
members: [{ id: 1, name: n1, peer: 127.0.0.1:31657, client: ${ADDRESS} }]
license: { vendorPublicKey: vendor.pem }
hardlock: { devices: [{ driver: tpm }] }
`,
  })
  const [request, key] = [join(folder, 'request.json'), join(folder, 'key.json')]
  const member = spawn(process.execPath, [
    main,
    'node',
    'start',
    '-c',
    join(folder, 'node.yml'),
    '--until-stdin-ends',
  ])
  const ended = once(member, 'exit')
  let log = ''
  member.stdout.setEncoding('utf8').on('data', (text) => (log += text))
  const logged = async (text: string) => {
    while (!log.includes(text)) {
      if (member.exitCode !== null || log.includes('hardlock is not there')) throw new Error(log)
      await pause(200)
    }
  }
  try {
    await logged('"msg":"serves"')
    await logged('a TPM is there, without a clone')
    t.match(tranca(['hardlock', 'tpm', 'request', '--all', '--out', request]), { status: 0 })
    writeFileSync(key, keyFor(request, vendor.privateKeyPem))
    t.match(tranca(['key', 'install', key, '--yes']), { status: 0 })
    await logged('hardlock enrolled')
    t.match(tranca(['hardlock', 'status']), { status: 0, text: /n1 +tpm-\w+ +TPM 2\.0 +yes/ })
  } finally {
    member.stdin.end()
    t.strictSame(await ended, [0, null])
  }
  // The member has closed its context, so the TPM has room for the keys of the next program.
  t.match(tranca(['hardlock', 'probe', '--license', key]), { status: 0, text: /The license key lists it/ })
})
