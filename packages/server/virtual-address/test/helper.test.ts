// Needs: root, network, time
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { createInterface, type Interface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'
import { AGAIN, Helper } from '../src/helper/helper.ts'
import type { Outcome } from '../src/keeper.ts'
import { limits } from '../src/limits.ts'
import { monotonicMs } from '../src/linux/linux-machine.ts'
import { Lab, whyNoHosts } from './lab.ts'

t.setTimeout(800_000)

const program = fileURLToPath(new URL('./holder.js', import.meta.url))

/** A process at a host of the lab that has a helper of its own. */
class Holder {
  readonly child: ChildProcess
  readonly #lines: AsyncIterator<string>
  readonly #reader: Interface
  helperPid = 0

  constructor(t: Test, lab: Lab, host: string, args: readonly string[], behind: readonly string[] = []) {
    const command = ['netns', 'exec', lab.space(host), ...behind, process.execPath, program, ...args]
    this.child = spawn('ip', command, { stdio: ['pipe', 'pipe', 'inherit'] })
    this.child.stdin?.on('error', () => undefined)
    this.#reader = createInterface({ input: this.child.stdout! })
    this.#lines = this.#reader[Symbol.asyncIterator]()
    t.teardown(() => {
      this.child.kill('SIGKILL')
      try {
        process.kill(this.helperPid, 'SIGCONT')
      } catch {
        // It has ended.
      }
    })
  }

  async opened(): Promise<this> {
    this.helperPid = Number((await this.#lines.next()).value)
    return this
  }

  async do<T = Outcome>(order: string): Promise<T> {
    this.child.stdin!.write(`${order}\n`)
    return JSON.parse((await this.#lines.next()).value as string) as T
  }

  /** Resolves when the process and its helper have ended, so that they cannot drop the address of the next test. */
  async end(): Promise<void> {
    this.child.stdin!.end()
    await once(this.child, 'exit')
  }

  /** What a check before the first start finds, by what it is about. */
  async check(): Promise<Record<string, unknown>> {
    const findings = await this.do<{ about: string; found?: string; ok: boolean }[]>('check')
    return Object.fromEntries(findings.map(({ about, found, ok }) => [about, found ?? ok]))
  }
}

/** The longest that there is: what is gone earlier was dropped. */
const LIFETIME_MS = limits.lifetimeMsMax

const addresses = [
  { family: 'IPv4', args: ['10.9.0.10', '24'], own: '10.9.0.2', ownOfA: '10.9.0.1' },
  { family: 'IPv6', args: ['fd09::10', '64'], own: 'fd09::2', ownOfA: 'fd09::1' },
] as const

await t.test('a helper that cannot start is given up once its node is gone', async (t) => {
  const tries = join(t.testdir({ tries: '' }), 'tries')
  const attempt = `[ -d /proc/$NODE ] && echo here >> '${tries}' || echo gone >> '${tries}'; exit 1`
  const shell = ['-c', AGAIN, 'tranca-address', 'sh', '-c', attempt]
  const node = `const { spawn } = require('node:child_process')
    const env = { ...process.env, NODE: process.pid }
    const { pid } = spawn('sh', ${JSON.stringify(shell)}, { detached: true, stdio: 'ignore', env })
    process.stdout.write(String(pid))
    process.exit()`
  const pid = execFileSync(process.execPath, ['-e', node], { encoding: 'utf8' })
  while (existsSync(`/proc/${pid}`)) await delay(20)
  t.match(
    readFileSync(tries, 'utf8'),
    /^(here\n)*(gone\n){1,2}$/,
    'as often as it was there, and one more time',
  )
})

const skip = process.platform !== 'linux' && 'only Linux has the helper'
await t.test('a node can stop though its helper hangs', { skip }, async (t) => {
  const place = { address: '10.9.0.10', prefix: 24, interface: 'eth7' }
  const own = new Helper(place)
  await own.probe()
  const hung = own.pid!
  process.kill(hung, 'SIGSTOP')
  await own.close()
  t.throws(() => process.kill(hung, 0), 'nothing is left of it')

  // An abstract one: the path of a file may be too long here.
  const socket = `\0tranca-test-${process.pid}`
  const system = createServer({ allowHalfOpen: true }, (node) => node.on('error', () => undefined).resume())
  t.teardown(() => system.close())
  await once(system.listen(socket), 'listening')
  await new Helper(place, { socket }).close()
})

await t.test('the helper and a real kernel', { skip: whyNoHosts() }, async (t) => {
  const lab = new Lab()
  t.teardown(() => lab.remove())
  await lab.make()
  const open = (host: string, args: readonly string[], behind?: readonly string[]) =>
    new Holder(t, lab, host, args, behind).opened()

  for (const { family, args, own, ownOfA } of addresses) {
    const [address] = args
    await t.test(`${family}: taken, seen by the other host, dropped`, async (t) => {
      const [a, b] = await Promise.all([open('a', args), open('b', args)])
      t.notOk('hardware' in (await b.do('probe')), 'nobody has it')
      t.match(await a.do(`renew ${LIFETIME_MS}`), { kind: 'renew', obstacle: undefined })
      t.ok(await lab.has('a', address))
      const { own: hardware } = (await a.do('probe')) as { own: string }
      t.match(await b.do('probe'), { hardware }, 'the other host sees it there')
      t.match(await a.do('drop'), { kind: 'drop', obstacle: undefined })
      t.notOk(await lab.has('a', address))
      t.notOk('hardware' in (await b.do('probe')), 'nobody has it any more')
    })

    await t.test(`${family}: the helper drops it when its process is killed`, async (t) => {
      const a = await open('a', args)
      const untilMs = monotonicMs() + LIFETIME_MS
      await a.do(`renew ${LIFETIME_MS}`)
      t.ok(await lab.has('a', address))
      a.child.kill('SIGKILL')
      await lab.until('a', address, false)
      t.ok(monotonicMs() < untilMs, 'gone before its lifetime was over')
    })

    await t.test(`${family}: the kernel removes it when helper and process stand still`, async (t) => {
      const a = await open('a', args)
      await a.do('renew 3000')
      process.kill(a.helperPid, 'SIGSTOP')
      a.child.kill('SIGSTOP')
      t.ok((await lab.lifetimeSeconds('a', address)) <= 3)
      await lab.until('a', address, false)
      process.kill(a.helperPid, 'SIGKILL')
      a.child.kill('SIGKILL')
    })

    await t.test(`${family}: an address that the machine has for good is left alone`, async (t) => {
      const b = await open('b', [own, args[1]])
      t.match(await b.do('probe'), { obstacle: 'failed', reason: /permanently/ })
      await b.do('drop')
      t.ok(await lab.has('b', own))
    })

    await t.test(`${family}: an address that the machine has from DHCP is left alone`, async (t) => {
      const lease = [`${own}/${args[1]}`, 'dev', 'eth0', 'valid_lft', '3600', 'preferred_lft', '3600']
      await lab.ip('-n', lab.space('b'), 'addr', 'change', ...lease)
      const b = await open('b', [own, args[1]])
      t.match(await b.do('probe'), { obstacle: 'failed', reason: /permanently/ })
      t.ok(await lab.has('b', own))
      await lab.flush('b')
      await lab.applyOwn('b')
    })

    for (const end of ['a drop', 'its lifetime']) {
      await t.test(`${family}: the machine's own address, set later, outlasts ${end}`, async (t) => {
        await lab.flush('a')
        const a = await open('a', args)
        await a.do(`renew ${LIFETIME_MS}`)
        await lab.applyOwn('a')
        t.ok(await lab.has('a', address))
        t.equal(await lab.sourceTo('a', own), ownOfA, 'the source of outgoing connections')
        if (end === 'a drop') await a.do('drop')
        else {
          await a.do('renew 2500')
          process.kill(a.helperPid, 'SIGSTOP')
        }
        await lab.until('a', address, false)
        t.ok(await lab.has('a', ownOfA))
        process.kill(a.helperPid, 'SIGCONT')
        await a.end()
      })
    }

    await t.test(`${family}: a program on the same machine learns of a drop`, async (t) => {
      const a = await open('a', args)
      await a.do(`renew ${LIFETIME_MS}`)
      const script = `const server = net.createServer((socket) => socket.on('error', () => {})).listen(0, () => {
        const client = net.connect(server.address().port, '${address}', () => console.log('connected'))
        client.on('error', ({ code }) => { console.log(code); process.exit() })
      })`
      const local = spawn('ip', ['netns', 'exec', lab.space('a'), process.execPath, '-e', script])
      t.teardown(() => local.kill())
      const lines = createInterface({ input: local.stdout })[Symbol.asyncIterator]()
      t.equal((await lines.next()).value, 'connected')
      await a.do('drop')
      t.match((await lines.next()).value, /^ECONN(ABORTED|RESET)$/)
    })
  }

  for (const order of ['drop', `renew ${LIFETIME_MS}`]) {
    await t.test(`an address of 0.6.0 goes, and the machine's own stays: ${order}`, async (t) => {
      const a = await open('a', addresses[0].args)
      await lab.flush('a')
      const lifetime = ['valid_lft', '30', 'preferred_lft', '30', 'noprefixroute']
      await lab.ip('-n', lab.space('a'), 'addr', 'add', '10.9.0.10/24', 'dev', 'eth0', ...lifetime)
      await lab.applyOwn('a')
      t.match(await a.do(order), { obstacle: undefined })
      t.notMatch(await lab.ip('-n', lab.space('a'), 'addr', 'show'), '10.9.0.10/24')
      t.equal(await lab.has('a', '10.9.0.10'), order !== 'drop')
      t.equal(await lab.sourceTo('a', '10.9.0.2'), '10.9.0.1')
      await a.do('drop')
      t.ok(await lab.has('a', '10.9.0.1'))
    })
  }

  await t.test('an address in another subnet is answered for, and is no source', async (t) => {
    const [a, b] = await Promise.all([open('a', ['10.8.0.10', '24']), open('b', ['10.8.0.10', '24'])])
    await a.do(`renew ${LIFETIME_MS}`)
    t.ok('hardware' in (await b.do('probe')))
    t.equal(await lab.sourceTo('a', '10.9.0.2'), '10.9.0.1')
    await a.do('drop')
    t.notOk(await lab.has('a', '10.8.0.10'))
  })

  await t.test('the helper drops it at the end of the lease, when its node stands still', async (t) => {
    const a = await open('a', addresses[0].args)
    const untilMs = monotonicMs() + LIFETIME_MS
    await a.do(`renew ${LIFETIME_MS} ${LIFETIME_MS - 1}`)
    t.ok(await lab.has('a', '10.9.0.10'))
    await a.do(`renew ${LIFETIME_MS} 500`)
    a.child.kill('SIGSTOP')
    await lab.until('a', '10.9.0.10', false)
    t.ok(monotonicMs() < untilMs - 2_000, 'long before the kernel would')
    a.child.kill('SIGKILL')
  })

  await t.test('the helper drops it at the end of the short lease, if its knocks are refused', async (t) => {
    const a = await open('a', addresses[0].args)
    const renew = `renew ${LIFETIME_MS} ${LIFETIME_MS - 1}`
    await a.do(`${renew} -1 10.9.0.2:5655`)
    t.notOk(await lab.has('a', '10.9.0.10'), 'one that has ended does not bring the address')
    const untilMs = monotonicMs() + LIFETIME_MS
    await a.do(`${renew} ${LIFETIME_MS - 3_000} 10.9.0.2:5655`)
    t.ok(await lab.has('a', '10.9.0.10'))
    await a.do(renew)
    t.match(await a.do(`${renew} 300 10.9.0.2:5655`), { keepsShortLease: true })
    await lab.until('a', '10.9.0.10', false)
    t.ok(monotonicMs() < untilMs - 5_000, 'long before the lease ends')
  })

  await t.test('a helper that dies alone is there again, and the address never goes', async (t) => {
    const a = await open('a', addresses[0].args)
    await a.do(`renew ${LIFETIME_MS}`)
    const monitor = await lab.monitor(t, 'a')
    for (const signal of ['SIGKILL', 'SIGSTOP'] as const) {
      const before = await a.do<number>('pid')
      process.kill(before, signal)
      t.match(await a.do(`renew ${LIFETIME_MS}`), { kind: 'renew', obstacle: undefined }, signal)
      t.not(await a.do<number>('pid'), before)
    }
    t.equal(await a.do('restarts'), 2)
    t.ok(await lab.has('a', '10.9.0.10'))
    t.notMatch(monitor(), /Deleted/, 'it was there all the time')
    const untilMs = monotonicMs() + LIFETIME_MS
    await a.do(`renew ${LIFETIME_MS}`)
    process.kill(await a.do<number>('pid'), 'SIGKILL')
    a.child.kill('SIGKILL')
    await lab.until('a', '10.9.0.10', false)
    t.ok(monotonicMs() < untilMs, 'both killed: gone before its lifetime was over')
  })

  await t.test('what a node had ordered before it died does not happen later', async (t) => {
    const monitor = await lab.monitor(t, 'a')
    const main = fileURLToPath(new URL('../src/helper/main.js', import.meta.url))
    const args = ['netns', 'exec', lab.space('a'), process.execPath, main, '10.9.0.11', '24', 'eth0']
    const helper = spawn('ip', args, { stdio: ['ignore', 'ignore', 'inherit', 'pipe'] })
    const node = helper.stdio[3] as Duplex
    const untilMs = Number(process.hrtime.bigint()) / 1e6 + 10_000
    node.end(`${JSON.stringify({ number: 1, op: 'renew', untilMs })}\n`, () => node.destroy())
    t.same(await once(helper, 'exit'), [0, null])
    // The kernel tells its changes in order: after this one, all before it have been told.
    await lab.ip('-n', lab.space('a'), 'addr', 'add', '10.9.0.12/32', 'dev', 'lo')
    while (!monitor().includes('10.9.0.12')) await delay(20)
    t.notMatch(monitor(), '10.9.0.11')
  })

  await t.test('an order that comes too late does nothing', async (t) => {
    const a = await open('a', addresses[0].args)
    await a.do('renew -1')
    await a.do(`renew ${LIFETIME_MS} -1`)
    t.notOk(await lab.has('a', '10.9.0.10'))
  })

  await t.test('it has two capabilities, and no others', async (t) => {
    const a = await open('a', addresses[0].args)
    await a.do('probe')
    const status = readFileSync(`/proc/${a.helperPid}/status`, 'utf8')
    const sets = status.match(/^Cap(Eff|Prm|Bnd):\s+\w+$/gm) ?? []
    t.equal(sets.length, 3)
    for (const set of sets) t.match(set, /\s0000000000003000$/, set)
  })

  await t.test('a check before the first start explains each mistake', async (t) => {
    const good = { interface: 'up', network: 'fits', machine: true, neighbors: 'nobody' }
    const checked = async (...args: string[]) => (await open('a', args)).check()
    t.same(await checked('10.9.0.10', '24'), good)
    t.same(await checked('fd09::10', '64'), good)
    t.match(await checked('10.9.0.10', '16'), { network: 'prefix' })
    t.match(await checked('10.8.0.10', '24'), { network: 'other' })
    t.match(await checked('10.9.0.2', '24'), { neighbors: 'member' })
    t.same(await checked('10.9.0.10', '24', 'eth7'), { interface: 'missing' })
    t.match(await checked('10.9.0.1', '24'), { machine: false })
  })

  await t.test('what stands in the way is told apart', async (t) => {
    const nobody = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups', '--inh-caps=-all']
    const [setpriv, ...options] = nobody as [string, ...string[]]
    // In a folder of root alone, another user cannot even start the program.
    if (spawnSync(setpriv, [...options, 'test', '-r', program]).status === 0) {
      const powerless = await open('a', addresses[0].args, nobody)
      t.match(await powerless.do('probe'), { obstacle: 'noPermission' })
      t.match(await powerless.do('renew 3000'), { obstacle: 'noPermission' })
    }
    const elsewhere = await open('a', ['10.9.0.10', '24', 'eth7'])
    t.match(await elsewhere.do('probe'), { obstacle: 'interfaceDown', reason: /eth7/ })
    const a = await open('a', addresses[0].args)
    await lab.ip('-n', lab.space('b'), 'link', 'set', 'eth0', 'down')
    t.match(await a.do('probe'), { obstacle: 'interfaceDown', reason: /no link/ })
  })
})
