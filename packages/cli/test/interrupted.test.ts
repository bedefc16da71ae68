// Needs: cluster
// `init` and `join` are killed after one step, then after the next, until the same line gets to its end.
// By default that is one step in twelve. For all of them, and for the declared set-up: TRANCA_EVERY_STEP=1 npm test -- cli/interrupted

import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { generateKeyPair } from '@tranca/license-key'
import { exampleLicense } from '@tranca/license-key/example'
import { loadConfig } from '@tranca/node'
import { takeProcessLock } from '@tranca/tool'
import t, { type Test } from 'tap'
import { tomorrow } from '../src/machine/setup/permission.ts'
import { Machines, onlyLinux } from './machines-kit.ts'
import { writeKeyFile } from './write-key-file.ts'

const BIN = fileURLToPath(new URL('../../bin/tranca.js', import.meta.url))
const HOOK = new URL('./kill-at-step.js', import.meta.url).href
const RUNS_MAX = 200

t.setTimeout(800_000)

/** @param between runs after each kill @returns what the last run printed */
async function finish(t: Test, machines: Machines, args: string[], between?: () => Promise<void>) {
  const steps = machines.file('steps')
  writeFileSync(steps, '')
  const env = { ...process.env, KILLED_STEPS: steps, KILL_ONE_OF: process.env.TRANCA_EVERY_STEP ? '1' : '12' }
  for (let runs = 0; runs < RUNS_MAX; runs++) {
    const { error, stderr, stdout } = await new Promise<{
      error: { signal?: unknown } | null
      stdout: string
      stderr: string
    }>((resolve) =>
      execFile(process.execPath, ['--import', HOOK, BIN, ...args], { env }, (error, stdout, stderr) =>
        resolve({ error, stdout, stderr }),
      ),
    )
    if (error?.signal === 'SIGKILL') {
      await between?.()
      continue
    }
    if (error !== null) throw new Error(`${stderr}\nafter these steps:\n${readFileSync(steps, 'utf8')}`)
    t.ok(runs > 0, `${args[0]} was killed ${runs} times`)
    return stdout
  }
  throw new Error(`no end after these steps:\n${readFileSync(steps, 'utf8')}`)
}

function leftIn({ directory }: Machines): string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' })
  return names.filter((name) => /unfinished|\.new$|before-restore|damaged/.test(name))
}

await t.test('init --start and join', onlyLinux(), async (t) => {
  const machines = new Machines(t)
  const vendor = generateKeyPair()
  writeFileSync(machines.file('vendor.pem'), vendor.publicKeyPem)
  const license = writeKeyFile(machines.directory, exampleLicense({ serial: 1 }), vendor)
  const more = ['--vendor-key', machines.file('vendor.pem'), '--license', license, '--user', 'ti']
  const init = [...machines.initArgs(2), ...more, '--client', 'erp1', '--balancer', machines.host(1)]
  const values: number[] = []
  const printed = await finish(t, machines, init, async () => {
    if (!existsSync(join(machines.folder(1), 'node.pid'))) return
    if (values.length === 0) {
      const other = await machines.run(1, ...init, '--http-port', '8444')
      t.match(other, { code: 2, stderr: /with other arguments was interrupted/ })
    }
    values.push(Number((await machines.run(1, 'sequence', 'next', 'invoice', '--kind', 'fast')).stdout))
  })
  t.strictSame(
    values,
    values.map((_, at) => at + 1),
    'a member that has run keeps its data',
  )
  t.match(await machines.run(1, ...init), { code: 0, stderr: /Nothing was changed/ })

  const token = /tranca join (\S+)/.exec(printed)![1]!
  let isTried = false
  await finish(
    t,
    machines,
    ['join', `${token.slice(0, 40)}\n ${token.slice(40)}`, ...machines.place(2)],
    async () => {
      if (isTried || !existsSync(join(machines.folder(2), 'certs'))) return
      isTried = true
      t.match(await machines.join(3, token), { code: 1, stderr: /was already used/ })
    },
  )
  t.ok(isTried, 'another machine has tried the token')
  const again = ['join', token, ...machines.place(2)]
  t.match(await machines.json(2, ...again), { changed: false, name: 'n2' })
  t.match(await machines.run(2, ...again, '--place', 'b'), { code: 2, stderr: /given: n2=b.*\n.*member set/ })
  t.match(await machines.json(2, 'key', 'show'), { serial: 1 })
  t.match(await machines.json(2, 'user', 'list'), [{ name: 'ti' }])
  t.match(loadConfig(join(machines.folder(2), 'node.yml')), {
    balancer: [machines.host(1)],
    listen: { admin: `${machines.host(2)}:5755` },
  })
  t.strictSame(leftIn(machines), [])

  await machines.stop(2)
  rmSync(machines.folder(2), { recursive: true })
  await machines.stop(1)
  rmSync(join(machines.folder(1), 'node.yml'))
  t.match(await machines.run(1, ...init), { code: 2, stderr: /has the data of a member/ })
})

await t.test('init without --start, and --add', onlyLinux(), async (t) => {
  const machines = new Machines(t)
  const members = `n1=${machines.host(1)},n2=${machines.host(2)}`
  await finish(t, machines, [
    'init',
    '--cluster',
    'erp',
    '--members',
    members,
    '--id',
    '1',
    '--tls',
    ...machines.place(1),
  ])
  await finish(t, machines, ['init', '--add', machines.host(3), ...machines.place(1)])
  const others = join(machines.folder(1), 'others')
  t.strictSame(readdirSync(others).sort(), ['n2', 'n3'])
  const authorities = ['..', 'n2', 'n3'].map((name) => readFileSync(join(others, name, 'ca.crt'), 'utf8'))
  t.equal(new Set(authorities).size, 1)
  t.strictSame(leftIn(machines), [])
})

if (process.env.TRANCA_EVERY_STEP)
  await t.test('init with a secret', onlyLinux(), async (t) => {
    const machines = new Machines(t)
    writeFileSync(machines.file('secret'), randomBytes(32).toString('hex'), { mode: 0o600 })
    const declared = ['--secret-file', machines.file('secret'), '--create-until', tomorrow(Date.now())]
    for (const n of [2, 1, 2]) {
      // Otherwise the service would finish the work after the first kill.
      takeProcessLock(join(machines.folder(n), 'setup-task.lock'))
      await finish(t, machines, [
        ...machines.initArgs(2),
        ...declared,
        '--id',
        String(n),
        ...machines.place(n),
      ])
    }
    const first = await machines.run(2, 'sequence', 'next', 'invoice', '--kind', 'fast')
    t.equal(first.stdout.trim(), '000000001')
    t.strictSame(leftIn(machines), [])
  })
