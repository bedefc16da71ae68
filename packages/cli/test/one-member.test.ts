// Needs: cluster
// Tests the commands of docs/members.md on real server processes. A cluster of one member serves an ERP program, grows
// to three members, and then loses the original member.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { Finding } from '@tranca/health'
import { generateKeyPair } from '@tranca/license-key'
import { exampleLicense, fullProduct } from '@tranca/license-key/example'
import t, { type Test } from 'tap'
import { until } from './kit.ts'
import { Machines, onlyLinux } from './machines-kit.ts'
import { writeKeyFile } from './write-key-file.ts'

t.setTimeout(300_000)

const root = fileURLToPath(new URL('../../../../', import.meta.url))

/**
 * The source of a small ERP program. For each line of input, it takes a seat and a lock, stores an invoice, and prints
 * the result.
 */
const ERP = `
  import { createInterface } from 'node:readline'
  import { Connector } from '@tranca/client'
  import knex from 'knex'

  const { addresses, filename, tls } = JSON.parse(process.argv[1])
  const db = knex({ client: 'better-sqlite3', connection: { filename }, useNullAsDefault: true, pool: { max: 2 } })
  await db.raw('CREATE TABLE IF NOT EXISTS invoice (number text PRIMARY KEY)')
  const tranca = new Connector({ addresses, namespace: 'production', tls })
  tranca.on('lost', () => console.log('session lost'))
  const numbers = await tranca.numbers(db)

  for await (const order of createInterface({ input: process.stdin })) {
    const { isNew } = await tranca.seat(4000, { user: 'maria', group: 'sales' }).acquire(30 * 60_000)
    const number = await tranca.withLock(order, () =>
      numbers.transaction(async (tx, draw) => {
        const { text } = await draw('invoice')
        await tx('invoice').insert({ number: text })
        return text
      }),
    )
    console.log(number, isNew ? 'new seat' : 'same seat')
  }
  await tranca.close()
  await db.destroy()`

/**
 * Starts the sample ERP program. It connects with the TLS key and the two certificates that `tranca init` wrote for it.
 */
function startErp(t: Test, machines: Machines, members: readonly number[]) {
  const file = (name: string) => machines.file(`appserver-1/${name}`)
  const settings = {
    addresses: members.map((member) => `${machines.host(member)}:5555`),
    filename: machines.file('erp.db'),
    tls: { caFile: file('ca.crt'), certFile: file('appserver-1.crt'), keyFile: file('appserver-1.key') },
  }
  const child = spawn(process.execPath, ['--input-type=module', '--eval', ERP, JSON.stringify(settings)], {
    cwd: `${root}packages/client`,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const ended = once(child, 'close')
  t.teardown(() => void child.kill())
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return {
    async invoice(): Promise<string | undefined> {
      child.stdin.write('order/4711\n')
      return (await lines.next()).value
    },
    async stop(): Promise<void> {
      child.stdin.end()
      await ended
    },
  }
}

/**
 * Returns the commands, such as `root@n1:~# tranca doctor`, that a page of the manual shows between this heading and
 * the next.
 */
function commandsUnder(page: string, heading: string): string[] {
  const sections = readFileSync(`${root}docs/${page}`, 'utf8').split(/^#{2,} /m)
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? ''
  return section.match(/^root@n\d:~# .*$/gm) ?? []
}

const begin = commandsUnder('members.md', 'Begin with one member')
const grow = commandsUnder('members.md', 'Grow from one member to three')

await t.test('both languages have the same commands', async (t) => {
  t.strictSame([begin.length, grow.length], [2, 4])
  t.strictSame(commandsUnder('pt-BR/membros.md', 'Começar com um só membro'), begin)
  t.strictSame(commandsUnder('pt-BR/membros.md', 'Passar de um membro para três'), grow)
})

await t.test('one member grows to three, and the numbers go on without it', onlyLinux(), async (t) => {
  const machines = new Machines(t)
  const vendor = generateKeyPair()
  writeFileSync(machines.file('vendor-public.pem'), vendor.publicKeyPem)
  const key = exampleLicense({ serial: 1, products: [fullProduct(1)] })
  const files: Record<string, string> = {
    'vendor-public.pem': machines.file('vendor-public.pem'),
    'erp.key.json': writeKeyFile(machines.directory, key, vendor),
  }
  let printed = ''

  /** Runs a command from the manual, with its addresses and folders replaced by those of the test's machines. */
  async function type(line: string): Promise<void> {
    const [, name, command] = /^root@n(\d):~# tranca (.*)$/.exec(line)!
    const machine = Number(name)
    const token = new RegExp(`^n${machine}, .*\\n +tranca join (\\S+)`, 'm').exec(printed)?.[1]
    const words = command!
      .replace(/10\.0\.0\.(\d)/g, (_, last) => machines.host(Number(last)))
      .split(' ')
      .map((word) => (word === 'TOKEN' ? token! : (files[word] ?? word)))
    const places: Record<string, string[]> = {
      init: [...machines.place(machine), '--id', '1', '--recovery-file', machines.file('erp.recovery')],
      join: machines.place(machine),
      member: ['--dir', machines.folder(machine)],
    }
    const { code, stderr, stdout } = await machines.run(machine, ...words, ...(places[words[0]!] ?? []))
    printed += stdout + stderr
    if (code !== 0) throw new Error(`${line}: exit code ${code}\n${stdout}${stderr}`)
  }

  async function restartFirst(): Promise<void> {
    await machines.stop(1)
    machines.start(1)
    await until('n1 is back', async () => (await machines.run(1, 'doctor')).code === 0)
  }

  async function findingCodes(): Promise<string[]> {
    const { findings } = await machines.json<{ findings: Finding[] }>(2, 'doctor')
    return findings.map(({ code }) => code)
  }

  for (const line of begin) await type(line)
  t.match(printed, 'tranca member invite n2=HOST n3=HOST', 'init says how to grow')
  t.match(printed, /^warn +The cluster has one member, n1/m)

  const erp = startErp(t, machines, [1])
  t.equal(await erp.invoice(), '000000001 new seat')

  await restartFirst()
  t.equal(await erp.invoice(), '000000002 same seat', 'a crash of the only member loses nothing')

  for (const [at, line] of grow.entries()) {
    await type(line)
    t.equal(await erp.invoice(), `00000000${3 + at} same seat`)
    if (at === 0) t.match((await machines.run(1, 'doctor')).stdout, 'Run its tranca join line on n2.')
  }
  const codes = await findingCodes()
  t.ok(codes.includes('votes'), 'one machine may fail')
  t.notOk(codes.includes('configuredAlone'), 'n1 knows the new members without a restart')
  t.notOk(codes.includes('recoveryFileOutdated'), 'the recovery file of the single member stays valid')

  await until('n1 leads', async () => (await machines.run(2, 'promote', 'n1')).code === 0)
  await machines.lose(1)
  t.equal(await erp.invoice(), '000000007 same seat', 'the running ERP has learned the other addresses')
  await erp.stop()

  const restarted = startErp(t, machines, [1, 2, 3])
  t.equal(await restarted.invoice(), '000000008 same seat', 'a new process needs only the three addresses')
  await restarted.stop()
})
