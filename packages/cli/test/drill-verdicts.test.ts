// Needs: cluster
// Gives `tranca drill` a broken cluster for each kind of failure. Lost and doubled answers are in drill.test.ts.
import { once } from 'node:events'
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { openAdmin } from '@tranca/client'
import { parseAddress } from '@tranca/client/internal'
import type { DrillReport, Reason } from '@tranca/drill/internal'
import { freePorts } from '@tranca/tool/free-ports'
import t, { type Test } from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { type DevSaid, type Started, start, startDev, startTestCluster, until } from './kit.ts'

t.setTimeout(800_000)
t.jobs = 3
const skip = process.platform === 'win32' && 'Windows cannot freeze a process'

/** Starts a drill, and returns once it makes load. */
async function startDrill(t: Test, state: string, addresses: readonly string[], words: string[]) {
  const admin = openAdmin(addresses, { deadlineMs: 300_000 })
  t.teardown(() => admin.close())
  const begun = async () =>
    (await admin.request({ op: 'history.list' })).lines.filter(({ kind }) => kind === 'drill.began').length
  const earlier = await begun()
  const running = start(['drill', ...words, '-o', 'json'], { state, addresses })
  t.teardown(() => running.kill('SIGKILL'))
  await until('the drill has begun', async () => (await begun()) > earlier)
  return running
}

async function endOf({ ended }: Started): Promise<DrillReport & { code: number | null }> {
  const { code, stdout, stderr } = await ended
  if (stdout === '') throw new Error(stderr)
  return { code, ...(JSON.parse(stdout) as DrillReport) }
}

function failsFor(t: Test, { code, reasons }: Awaited<ReturnType<typeof endOf>>, reason: Reason): void {
  t.strictSame(
    [code, reasons.find((one) => one.code === reason.code)],
    [exitCodes.refused, reason],
    JSON.stringify(reasons),
  )
}

/** Stops a process for a time. The time is the fault's size, and not a wait for anything. */
async function freeze(pid: number, ms: number): Promise<number> {
  process.kill(pid, 'SIGSTOP')
  const fromMs = performance.now()
  await delay(ms)
  process.kill(pid, 'SIGCONT')
  return performance.now() - fromMs
}

/** Starts a proxy that stands for a virtual address. While it is cut, it drops all connections. */
async function startProxy(t: Test, target: string) {
  const address = `127.0.0.1:${await freePorts(1)}`
  const sockets = new Set<Socket>()
  let isCut = false
  const server = createServer((outer) => {
    if (isCut) return void outer.destroy()
    const inner = connect(parseAddress(target))
    outer.pipe(inner).pipe(outer)
    for (const socket of [inner, outer]) {
      sockets.add(socket)
      socket.on('error', () => undefined)
      socket.on('close', () => {
        sockets.delete(socket)
        for (const each of [inner, outer]) each.destroy()
      })
    }
  }).listen(parseAddress(address))
  await once(server, 'listening')
  const setCut = (value: boolean) => {
    isCut = value
    if (isCut) for (const socket of sockets) socket.destroy()
  }
  t.teardown(() => {
    setCut(true)
    server.close()
  })
  return { address, setCut }
}

void t.test('one member that stands still or dies', { skip }, async (t) => {
  const state = t.testdir()
  const cluster = await startTestCluster(join(state, 'cluster'), 1)
  t.teardown(() => cluster.close())
  const load = (t: Test, words: string) =>
    startDrill(t, state, cluster.addresses, ['--faults', 'none', ...words.split(' ')])

  for (const wanted of [50, 400]) {
    await t.test(`frozen for 7 of 10 seconds at ${wanted} a second, it has the true median`, async (t) => {
      const running = await load(t, `--seconds 10 --rate ${wanted}`)
      const frozenMs = await freeze(cluster.member('n1').pid!, 7_000)
      const report = await endOf(running)
      failsFor(t, report, { code: 'silenceTooLong' })
      const { answers, durationMs, medianMs, unanswered, unsent } = report
      const due = (wanted * durationMs) / 1_000
      t.ok(Math.abs(answers + unanswered + unsent - due) <= due / 100, `${answers} + ${unsent} of ${due}`)
      // Each request that was due in the freeze waits until its end. A busy machine can only add to that.
      const leastMs = frozenMs - durationMs / 2
      t.ok(medianMs! >= 0.8 * leastMs, `the median is ${medianMs} ms, and at least ${leastMs} ms are true`)
    })
  }

  await t.test('a rate that is too high is not passed, and the unsent requests are counted', async (t) => {
    const report = await endOf(await load(t, '--seconds 1 --rate 1000000 --max-silence 5m'))
    t.strictSame([report.code, report.reasons], [exitCodes.undecided, [{ code: 'rateNotKept' }]])
    t.ok(report.unsent > report.answers)
  })

  await t.test("the drill's own standstill is reported, and is no silence of the cluster", async (t) => {
    const running = await load(t, '--seconds 3')
    const admin = openAdmin(cluster.addresses, { deadlineMs: 300_000 })
    t.teardown(() => admin.close())
    await until(
      'the drill holds a lock',
      async () => (await admin.request({ op: 'status' })).status.locks > 0,
    )
    await freeze(running.pid, 6_000)
    const { code, reasons, suspendedMs } = await endOf(running)
    t.strictSame([code, reasons, suspendedMs > 5_000], [exitCodes.undecided, [{ code: 'suspended' }], true])
  })

  await t.test('a member that never answers again fails the drill', async (t) => {
    const running = await load(t, '--seconds 3 --timeout 5s')
    await cluster.kill('n1')
    failsFor(t, await endOf(running), { code: 'noRecovery' })
  })
})

void t.test('one member with HTTP, behind another address', async (t) => {
  const state = t.testdir()
  const cluster = await startTestCluster(join(state, 'cluster'), 1)
  t.teardown(() => cluster.close())
  const { client, config } = cluster.member('n1')
  const http = `127.0.0.1:${await freePorts(1)}`
  const withoutHttp = readFileSync(config, 'utf8')
  writeFileSync(config, withoutHttp.replace(/^listen:\n/m, `$&  http: ${http}\n`))
  await cluster.restart('n1')
  await until('the gateway answers', () =>
    fetch(`http://${http}/v1/licenses/validity`).then(
      ({ ok }) => ok,
      () => false,
    ),
  )
  const load = (t: Test, addresses: string[], words: string) =>
    startDrill(t, state, addresses, ['--faults', 'none', ...words.split(' ')])

  await t.test('an address that was closed from the start is named, and is no failure', async (t) => {
    const closed = `127.0.0.1:${await freePorts(1)}`
    const { address } = await startProxy(t, client)
    const { code, untested } = await endOf(await load(t, [address, closed], '--seconds 1 --max-silence 5m'))
    t.strictSame([code, untested], [exitCodes.ok, [{ address: closed, port: 'client' }]])
  })

  await t.test('an address that dies fails the drill, although the sessions go on', async (t) => {
    const { address, setCut } = await startProxy(t, client)
    const running = await load(t, [address], '--seconds 3 --timeout 10s')
    setCut(true)
    const report = await endOf(running)
    failsFor(t, report, { code: 'addressDead', detail: address })
    t.strictSame([report.reasons.filter(({ code }) => code === 'noRecovery'), report.leftBehind], [[], []])
  })

  await t.test('an address that comes back too late fails the drill', async (t) => {
    const { address, setCut } = await startProxy(t, client)
    const running = await load(t, [address], '--seconds 3 --max-silence 1s')
    setCut(true)
    await delay(5_000)
    setCut(false)
    const report = await endOf(running)
    t.match(
      report.reasons.find(({ code }) => code === 'addressTooLong'),
      { detail: address },
    )
    t.strictSame(
      [report.code, report.addressSilences.filter(({ isDead }) => isDead)],
      [exitCodes.refused, []],
    )
  })

  await t.test('an HTTP port that does not come back with its member fails the drill', async (t) => {
    const running = await load(t, [client], '--seconds 5 --timeout 20s')
    writeFileSync(config, withoutHttp)
    await cluster.kill('n1')
    await cluster.restart('n1')
    failsFor(t, await endOf(running), { code: 'addressDead', detail: http })
  })
})

void t.test('three members with hardlocks', async (t) => {
  const state = t.testdir()
  const directory = join(state, 'dev')
  type Said = DevSaid & { readonly members: readonly { readonly name: string; readonly pid: number }[] }
  const { dev, said } = await startDev<Said>(directory, { args: ['--hardlock', 'soft'] }, { state })
  const admin = openAdmin(said.addresses, { deadlineMs: 300_000 })
  t.teardown(async () => {
    await admin.close()
    dev.kill('SIGINT')
    await dev.ended
  })
  const status = async () => (await admin.request({ op: 'status' })).status
  const untilProved = (count: number) =>
    until(`${count} members have proved their hardlocks`, async () => {
      return (await status()).hardlock?.members.filter(({ mayLead }) => mayLead).length === count
    })
  /** Removes the hardlocks of these members until the end of the test. */
  const unplug = (t: Test, names: readonly string[]) => {
    for (const file of names.map((name) => join(directory, 'hardlocks', name, `${name}.hardlock`))) {
      renameSync(file, `${file}.away`)
      t.teardown(() => renameSync(`${file}.away`, file))
    }
  }
  const wait = async (t: Test) => {
    await untilProved(3)
    const running = await startDrill(t, state, said.addresses, ['--seconds', '600', '--max-silence', '5m'])
    const { name: leader } = await status()
    return { running, leader, followers: said.members.filter(({ name }) => name !== leader) }
  }

  await t.test("a follower's lost hardlock is named", async (t) => {
    const { running, followers } = await wait(t)
    unplug(t, [followers[0]!.name])
    await untilProved(2)
    running.kill('SIGINT')
    const { reasons } = await endOf(running)
    t.strictSame(reasons[0], { code: 'hardlockLost', detail: followers[0]!.name })
  })

  await t.test('a new leader without a hardlock fails the drill, and the lost member is named', async (t) => {
    const { running, leader, followers } = await wait(t)
    unplug(
      t,
      followers.map(({ name }) => name),
    )
    await untilProved(1)
    process.kill(said.members.find(({ name }) => name === leader)!.pid, 'SIGKILL')
    const { name: caretaker } = await until('another member leads, and misses the old leader', async () => {
      const now = await status()
      return now.name !== leader && now.members.some(({ alive }) => !alive) && now
    })
    running.kill('SIGINT')
    const report = await endOf(running)
    failsFor(t, report, { code: 'noHardlock', detail: caretaker })
    failsFor(t, report, { code: 'stillAway', detail: leader })
  })
})
