// Part of `npm run test:windows`: builds the archive for Windows, and follows the guides with it on machines under Wine.

import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join, win32 } from 'node:path'
import { until } from '@tranca/tool/until'
import { output } from '../../src/command.ts'
import { epochOf } from '../../src/release.ts'
import { versionOf } from '../../src/version.ts'
import { makeWindowsPackage } from '../../src/windows.ts'
import { WindowsMachine } from './machine.ts'

const PASSWORD = 'uma senha comprida é'
/** Begins a batch file that calls `tranca` as a user does. */
const PREFIX = '@set PATH=C:\\Program Files\\Tranca;%PATH%\r\n@call '
const home = join(import.meta.dirname, '../../../../../..')
const work = mkdtempSync(join(tmpdir(), 'tranca-archive-'))
const network = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`
const machines = ['n1', 'n2', 'n3'].map((name) => new WindowsMachine(work, name))
const [n1, n2, n3] = machines as [WindowsMachine, WindowsMachine, WindowsMachine]
const hostOf = (machine: WindowsMachine) => `${network}.${machines.indexOf(machine) + 1}`

async function step<T>(what: string, run: () => T | Promise<T>): Promise<T> {
  const startedMs = performance.now()
  const result = await run()
  console.log(`ok  archive: ${what} ${((performance.now() - startedMs) / 1_000).toFixed(1)} s`)
  return result
}

function unpackNewArchive(): string {
  const release = { home, version: versionOf(home), epoch: epochOf(home) }
  const archive = makeWindowsPackage(join(work, 'build'), work, release)
  output('unzip', ['-q', archive], work)
  return join(work, archive.replace(/\.zip$/, ''))
}

async function checkBillOfMaterials(unpacked: string): Promise<void> {
  const { components } = JSON.parse(readFileSync(join(unpacked, 'sbom.cdx.json'), 'utf8')) as {
    components: { name: string; version: string }[]
  }
  const running = await n1.run('C:\\Program Files\\Tranca\\node.exe', '--version')
  const listed = components.map(({ name, version }) => `${name}@${version}`)
  const packed = readdirSync(unpacked, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(^|\/)node_modules\/(@[^/]+\/)?[^/]+\/package\.json$/.test(file))
    .map((file) => JSON.parse(readFileSync(join(unpacked, file), 'utf8')) as (typeof components)[number])
    .map(({ name, version }) => `${name}@${version}`)
  assert.deepEqual(new Set(listed), new Set([...packed, `node@${running.trim().slice(1)}`]))
  const natives = components.map(({ name }) => name).filter((name) => /-(linux|darwin|win32)-/.test(name))
  assert.deepEqual(natives.sort(), [
    '@koromix/koffi-win32-x64',
    '@msgpackr-extract/msgpackr-extract-win32-x64',
  ])
}

/** Returns the status of HTTP. */
function signIn(machine: WindowsMachine, password: string): Promise<number | undefined> {
  const ca = readFileSync(n1.path('Install/erp-1/ca.crt'))
  const options = { method: 'POST', ca, headers: { 'content-type': 'application/json' }, agent: false }
  return new Promise((resolve, reject) => {
    request(`https://${hostOf(machine)}:8443/v1/sign-in`, { ...options, signal: AbortSignal.timeout(60_000) })
      .on('response', (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end(JSON.stringify({ name: 'ana', password }))
  })
}

async function nextNumber(machine: WindowsMachine): Promise<number> {
  return Number(await machine.tranca('sequence', 'next', 'nf', '--kind', 'fast', '--timeout', '60s'))
}

async function lastNumber(machine: WindowsMachine): Promise<number> {
  return Number((await machine.json<{ last: string }>('sequence', 'get', 'nf')).last)
}

interface Invited {
  readonly invitations: readonly { readonly name: string; readonly token: string }[]
}

async function joinAll({ invitations }: Invited): Promise<void> {
  assert.equal(invitations.length, 2)
  for (const { name, token } of invitations) {
    const machine = machines.find((each) => each.name === name)!
    await machine.tranca('join', token)
    assert.match(await machine.tranca('service', 'status'), /running/)
  }
}

async function restore(machine: WindowsMachine, ...args: string[]): Promise<Invited> {
  const command = ['restore', ...args, '--start']
  // Without a terminal, the first run shows the plan and names the index that confirms it.
  const refusal = await machine.tranca(...command).catch(String)
  const [, index] = /--index (\d+)/.exec(refusal) ?? assert.fail(refusal)
  return machine.json<Invited>(...command, '--index', index!)
}

async function followGuides(): Promise<void> {
  const unpacked = await step('it is built and unpacked', unpackNewArchive)
  await step('three machines have it', async () => {
    for (const machine of machines) await machine.install(unpacked)
  })
  await step('its bill of materials names its Node and its native modules', () =>
    checkBillOfMaterials(unpacked),
  )
  const founded = await step('init --start', () => {
    writeFileSync(n1.path('Install/password'), PASSWORD)
    const members = machines.map((machine) => `${machine.name}=${hostOf(machine)}`).join(',')
    const named = ['--cluster', 'erp', '--members', members, '--id', '1', '--client', 'erp-1']
    return n1.json<Invited>('init', '--start', ...named, '--user', 'ana', '--password-file', 'password')
  })
  await step('two machines join', () => joinAll(founded))
  await step('the command of the task that renews certificates works', async () => {
    const task = readFileSync(n2.path('tasks.txt'), 'utf8')
    assert.match(task, /cert renew --due/)
    writeFileSync(n2.path('Install/task.cmd'), task)
    await n2.run('cmd.exe', '/c', 'task.cmd')
  })
  await step('sign-in to the monitor', async () => {
    assert.equal(await signIn(n2, 'a wrong password'), 401)
    assert.equal(await signIn(n2, PASSWORD), 200)
  })
  await step('the leader loses power, and the numbers go on', async () => {
    assert.equal(await nextNumber(n2), 1)
    const leader = await leaderOf(n1)
    const other = machines.find((machine) => machine !== leader)!
    await leader.powerOff()
    assert.equal(await nextNumber(other), 2)
    assert.notEqual(await leaderOf(other), leader)
    await until('its service has started with the machine, and it follows', async () => {
      const health = await leader.tranca('health', '--local').catch(() => undefined)
      return health !== undefined
    })
    assert.equal(await nextNumber(leader), 3)
  })
  await step('a suggested command works in cmd.exe as it is printed', async () => {
    const reserve = 'tranca sequence reserve "nota fiscal" --company "P&D" --kind gapless --width 9'
    writeFileSync(n1.path('Install/reserve.cmd'), `${PREFIX}${reserve} 2>&1\r\n`)
    const said = await n1.run('cmd.exe', '/c', 'reserve.cmd')
    const [confirm] =
      /tranca sequence confirm "nota fiscal" \d+ --company \S+ --escaped/.exec(said) ?? assert.fail(said)
    writeFileSync(n1.path('Install/confirm.cmd'), `${PREFIX}${confirm}\r\n`)
    await n1.run('cmd.exe', '/c', 'confirm.cmd')
  })
  await step('a batch file runs under a lock, as the error message advises', async () => {
    writeFileSync(n1.path('Install/my job.bat'), '@echo %~1 %TRANCA_LOCK%> job.txt\r\n')
    const job = ['my job.bat', 'a b']
    await assert.rejects(n1.tranca('lock', 'run', 'nightly', '--', ...job), /write cmd \/c call before it/)
    await n1.tranca('lock', 'run', 'nightly', '--', 'cmd', '/c', 'call', ...job)
    assert.equal(readFileSync(n1.path('Install/job.txt'), 'utf8').trim(), 'a b nightly')
  })
  await step('an alarm runs a batch file, as the error message advises', async () => {
    writeFileSync(n1.path('Install/notify.bat'), '@echo sent> C:\\Install\\alarm.txt\r\n')
    const test = (command: string) => {
      writeFileSync(n1.path('Install/alarm.yml'), `targets:\r\n  - ${command}\r\n`)
      return n1.tranca('alarm', '--test', '--config', 'alarm.yml')
    }
    const refusal = await test('command: [C:\\Install\\notify.bat]').catch(String)
    const [advice] = /command: \[cmd, .*?\]/.exec(refusal) ?? assert.fail(refusal)
    await test(advice)
    assert.equal(readFileSync(n1.path('Install/alarm.txt'), 'utf8').trim(), 'sent')
  })
  await step('service install starts a service after sc stop, and names the port for joining', async () => {
    await n3.run('sc.exe', 'stop', 'tranca')
    const line = 'tranca service install --config C:\\ProgramData\\Tranca\\node.yml'
    writeFileSync(n3.path('Install/service.cmd'), `${PREFIX}${line} 2>&1\r\n`)
    assert.match(await n3.run('cmd.exe', '/c', 'service.cmd'), /localport=[\d,]*5855/)
    await until('it follows', () => n3.tranca('health', '--local').then(Boolean, () => false))
  })
  await step('backup', async () => {
    await n1.tranca('backup', '--out', 'erp.tranca')
    assert.match(await n1.tranca('backup', 'show', 'erp.tranca'), /nf/)
  })
  await step('secrets get their access list while they are empty, and the service gets its key', async () => {
    await n1.tranca(
      'cert',
      'client',
      'C:\\ProgramData\\Tranca\\certs',
      'erp-2',
      '--role',
      'client',
      '--out',
      'erp-2',
    )
    const calls = readFileSync(n1.path('access.txt'), 'utf8')
    const closed = [...calls.matchAll(/^0 (\S+?)(?:\.\d+\.new|\.part)? \/inheritance:r .* \*S-1-3-4:F/gm)]
    const names = new Set(closed.map(([, file]) => win32.basename(file!)))
    const secrets = [
      'erp.recovery',
      'erp.tranca',
      'erp-1.key',
      'erp-2.key',
      'node.key',
      'admin.key',
      'authority.json',
    ]
    assert.deepEqual(
      secrets.filter((name) => !names.has(name)),
      [],
    )
    assert.equal(names.has('ca.crt'), false)
    assert.match(calls.split('\n').findLast((call) => call.includes('node.key'))!, /NT SERVICE\\tranca:R/)
  })
  await step('two machines are lost, and the third restores from its data', async () => {
    for (const machine of [n1, n2]) await machine.lose()
    await until('it has no leader', () =>
      n3.tranca('health').then(
        () => false,
        () => true,
      ),
    )
    const refusal = await n3.tranca('restore', '--from', 'mistyped', '--start').catch(String)
    assert.match(refusal, /exit code \d+\n.*mistyped/, 'the path is reported first, and no member is stopped')
    await restore(n3, '--from', 'C:\\ProgramData\\Tranca\\data')
    assert.equal(await lastNumber(n3), 3)
  })
  const restored = await step('all machines are lost, and a new one restores the backup', async () => {
    await n3.lose()
    return restore(n1, '--from', 'erp.tranca', '--recovery-file', 'erp.recovery')
  })
  await step('the others join again, and the password and the counter are there', async () => {
    await joinAll(restored)
    assert.equal(await signIn(n3, PASSWORD), 200)
    assert.equal(await lastNumber(n2), 3)
  })
}

async function leaderOf(asked: WindowsMachine): Promise<WindowsMachine> {
  const [, name] = /^cluster erp +leader (\w+)/m.exec(await asked.tranca('status')) ?? []
  return machines.find((machine) => machine.name === name) ?? assert.fail('no member leads')
}

async function cleanUp(): Promise<void> {
  await Promise.all(machines.map((machine) => machine.powerOff()))
  rmSync(work, { recursive: true, force: true, maxRetries: 5 })
}

// Services outlive the command that has started them.
for (const signal of ['SIGINT', 'SIGTERM'])
  process.once(signal, () => cleanUp().finally(() => process.exit(1)))
try {
  await followGuides()
} catch (error) {
  for (const { log, name } of machines) console.log(`${name}:\n${log.split('\n').slice(-15).join('\n')}`)
  throw error
} finally {
  await cleanUp()
}
