// Needs: tpm
// Customer and vendor with their own commands, on a cluster of real processes whose TPMs are swtpm.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { startDevCluster } from '@tranca/dev-cluster'
import { lackOfTpm, SoftwareTpm } from '@tranca/hardlock/testing/tpm'
import { fieldCatalog, run as runVendor } from '@tranca/vendor'
import t from 'tap'
import { run as runTranca } from 'tranca'

const DEADLINE_MS = 60_000

await t.test('one request for all TPMs, and one key back', { skip: lackOfTpm() ?? false }, async (t) => {
  const folder = t.testdir({})
  const file = (name: string) => join(folder, name)
  const env: Record<string, string> = {
    HOME: folder,
    XDG_STATE_HOME: folder,
    TRANCA_TIMEOUT: '30s',
    TRANCA_VENDOR_CATALOG: fieldCatalog,
    TRANCA_VENDOR_REGISTER: file('register.json'),
    TRANCA_VENDOR_PRIVATE_KEY: file('vendor-private.pem'),
  }
  const ran = async (program: typeof runTranca | typeof runVendor, args: string[]) => {
    let text = ''
    const stream = { write: (part: string) => (text += part) }
    const code = await program(args, {
      stdout: stream,
      stderr: stream,
      env,
      now: Date.now,
      onSignal: () => () => {},
    })
    return { code, text }
  }
  const succeeding =
    (program: Parameters<typeof ran>[0]) =>
    async (...args: string[]) => {
      const { code, text } = await ran(program, args)
      if (code !== 0) throw new Error(`${args.join(' ')}: exit code ${code}: ${text}`)
      return text
    }
  const [tranca, vendor] = [succeeding(runTranca), succeeding(runVendor)]
  const until = async (args: string[], words: RegExp, also = () => true) => {
    const untilMs = performance.now() + DEADLINE_MS
    for (;;) {
      const { text } = await ran(runTranca, args)
      if (words.test(text) && also()) return
      if (performance.now() > untilMs) throw new Error(`${args.join(' ')}: expected ${words}: ${text}`)
      await pause(100)
    }
  }
  const signed = ['--signed-by', 'J. Souza', '--document', '123.456.789-09', '--file']
  /** The three commands. @returns what `key install` says */
  const roundTrip = async (name: string, ...options: string[]) => {
    const [request, key] = [file(`${name}.json`), file(`${name}.key.json`)]
    await tranca('hardlock', 'tpm', 'request', '--all', '--out', request)
    await vendor('hardlock', 'answer', '--request', request, '--out', key, ...options)
    return tranca('key', 'install', key, '--yes')
  }
  const serials = async () => {
    const { members } = JSON.parse(await tranca('hardlock', 'status', '-o', 'json')) as {
      members: { serial: string }[]
    }
    return members.map(({ serial }) => serial)
  }

  await vendor('keypair', '--out', folder)
  const order = {
    format: 1,
    customer: { id: 'C-1', name: 'Acme' },
    installationId: 'acme',
    utcOffsetMinutes: utcOffsetAtNoon(),
  }
  writeFileSync(file('order.json'), JSON.stringify({ ...order, products: [{ id: 4000, quantity: 5 }] }))
  const tpms = { n1: new SoftwareTpm(), n2: new SoftwareTpm(), n3: new SoftwareTpm() }
  const cluster = await startDevCluster({
    directory: file('cluster'),
    ports: 'free',
    timing: { heartbeatMs: 100, electionMs: 1_500 },
    vendorPublicKey: file('vendor-public.pem'),
  })
  t.teardown(async () => {
    await cluster.close()
    for (const tpm of Object.values(tpms)) await tpm.destroy()
  })
  env.TRANCA_ADDRESSES = cluster.addresses.join(',')
  const enroll = async (name: keyof typeof tpms, ...options: string[]) => {
    await tranca(
      'hardlock',
      'enroll',
      ...options,
      '--tpm',
      tpms[name].socket,
      '--config',
      cluster.member(name).config,
    )
    await cluster.restart(name)
  }
  for (const tpm of Object.values(tpms)) await tpm.start()
  await cluster.whenReady()
  const all = ['hardlock', 'tpm', 'request', '--all', '--out', file('none.json')]
  await until(all, /No member has a TPM that works/)
  await Promise.all([enroll('n1', 'tpm'), enroll('n2', 'tpm')])
  await cluster.whenReady()

  await t.test('the first key brings the clones, and nobody restarts', async (t) => {
    const installed = await roundTrip(
      'first',
      '--order',
      file('order.json'),
      ...signed,
      file('first.term.txt'),
    )
    t.equal(installed.match(/Hardlock added: tpm-/g)?.length, 2, installed)
    await until(['hardlock', 'status'], /n1 .*yes.*\nn2 .*yes.*\nn3 .*no: no device/)
    const [n1, n2] = await serials()
    t.match(readFileSync(file('first.term.txt'), 'utf8'), `${n1}  n1\n  ${n2}  n2\n`)
    await until(['license', 'explain', '4000', '--user', 'ana'], /would be granted now/)
  })

  await t.test(
    'a member with a clone file changes to the clone of the key, without a new term',
    async (t) => {
      const [request, clone] = [file('n3.request'), file('n3.clone')]
      await tranca('hardlock', 'tpm', 'request', '--tpm', tpms.n3.socket, '--out', request)
      const device = ['--installation', 'acme', '--tpm', request]
      const term = /T-[\d-]+/.exec(await vendor('hardlock', 'term', ...device))![0]
      await vendor('hardlock', 'clone', ...device, '--term', term, ...signed, request, '--out', clone)
      await vendor('renew', '--installation', 'acme', '--out', file('renewed.json'))
      await enroll('n3', '--clone-file', clone)
      await cluster.whenReady()
      await tranca('key', 'install', file('renewed.json'), '--yes')
      await until(['hardlock', 'status'], /(n\d .*yes.*\n){3}/)
      const log = () => readFileSync(cluster.member('n3').log, 'utf8')
      const before = log().length
      // Right after a key with new clones, the members have yet to prove them.
      const [, , third] = await serials()
      t.match(await roundTrip('second', '--installation', 'acme'), `Hardlock with a new clone: ${third}.`)
      await until(['hardlock', 'status'], /(n\d .*yes.*\n){3}/, () =>
        log().slice(before).includes('hardlock is there'),
      )
      t.notMatch(log().slice(before), /hardlock is not there/)
    },
  )

  await t.test(
    'with only new TPMs, doctor leads to the emergency key, and then to the new key',
    async (t) => {
      const lost = ['--strike', (await serials()).slice(0, 2).join()]
      await Promise.all([tpms.n1.replace(), tpms.n2.replace(), tpms.n3.stop()])
      await until(
        ['doctor'],
        /^Licenses are STOPPED(?:(?!BAD)[\s\S])*BAD .* the TPM of n1, n2\. First get an emergency key.*\n(?! )/,
      )
      await vendor('emergency', '--installation', 'acme', '--out', file('emergency.json'))
      await tranca('key', 'install', file('emergency.json'), '--yes')
      await until(['license', 'explain', '4000', '--user', 'ana'], /would be granted now/)
      await until(['doctor'], /^BAD +When the emergency key ends .* tranca hardlock tpm request --all/m)
      await tpms.n3.start()
      await until(['status'], /After midnight, these may lead: n3\./)
      const options = ['--installation', 'acme', ...lost, ...signed, file('new.term.txt')]
      t.equal((await roundTrip('new', ...options)).match(/Hardlock added: tpm-/g)?.length, 2)
      await until(['status'], /After midnight, these may lead: n1, n2, n3\./)
    },
  )

  await t.test('a TPM is replaced on the day of an emergency key', async (t) => {
    const [, lost] = await serials()
    await tpms.n2.replace()
    await until(
      ['hardlock', 'status'],
      /After midnight:\n.*\nn1 .*yes.*\nn2 .*no: no clone for its TPM.*\nn3 .*yes/,
    )
    await until(
      ['status'],
      /After midnight, these may lead: n1, n3\.\nn2 may not lead after midnight: no clone/,
    )
    await until(['health', '--lang', 'pt-BR'], /não tem um clone para este TPM/)
    const options = ['--installation', 'acme', '--strike', lost!, ...signed, file('third.term.txt')]
    t.match(
      await roundTrip('third', ...options),
      new RegExp(`Hardlock added: tpm-\\w+\\.\nHardlock struck: ${lost}\\.`),
    )
    await until(['status'], /After midnight, these may lead: n1, n2, n3\./)
  })

  await t.test('all TPMs change to SHA-256 for one that lacks SHA-1', async (t) => {
    const { config } = cluster.member('n2')
    writeFileSync(config, readFileSync(config, 'utf8').replace(tpms.n2.socket, await tpms.n2.withoutSha1()))
    await cluster.restart('n2')
    await until(
      ['hardlock', 'status'],
      /After midnight:\n.*\nn1 .*yes.*\nn2 .*no: the TPM lacks an algorithm/,
    )
    await until(['health'], /--sha256/)
    const onlyOne = ['--request', file('n3.request'), '--installation', 'acme', '--sha256']
    t.match(await ran(runVendor, ['hardlock', 'answer', ...onlyOne]), {
      code: 1,
      text: /only the TPMs of the request/,
    })
    const installed = await roundTrip('fourth', '--installation', 'acme', '--sha256')
    t.equal(installed.match(/Hardlock with a new clone/g)?.length, 3, installed)
    await until(['status'], /After midnight, these may lead: n1, n2, n3\./)
    const soft = [
      '--installation',
      'acme',
      '--soft',
      'x',
      '--soft-until',
      '2099-01-01',
      '--out',
      file('soft'),
    ]
    t.match((await ran(runVendor, ['hardlock', 'program', ...soft])).text, /uses SHA-256/)
  })
})

/** A time zone in which it is about noon, so that the emergency key does not end during the test. */
function utcOffsetAtNoon(): number {
  return (12 - new Date().getUTCHours()) * 60
}
