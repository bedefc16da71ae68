// The ways in which a party goes back in time.

import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { DevMember } from '@tranca/dev-cluster'
import type { Random } from '@tranca/tool'
import { until } from '@tranca/tool/until'
import type { Rig } from '../../rig.ts'
import type { Driver } from '../drivers/driver.ts'
import type { Calendar } from './calendar.ts'
import { type Clerk, settleNumbers } from './clerk.ts'
import type { Standby } from './databases.ts'
import { type Erp, INSERT, SEQUENCE } from './erp.ts'
import { PATIENCE_MS, whenPosting } from './judge.ts'
import { alarmsOf, findingsOf } from './reports.ts'
import type { Loss } from './verdict.ts'

/** A number that is open for ten seconds may be settled by any client. */
const RESERVATION_MS = 10_000
/** So much of the lost time really passes. The members' clocks skip the rest. */
export const WAITED_MS_MAX = 10_000
/**
 * Members remember how far each other's logs reach, to detect a member that was set back to an older copy of its data.
 * That memory may be this much out of date (see docs/going-back.md).
 */
const MEMORY_LAG_MS = 10_000
const WITHOUT_INVOICE = `SELECT serial_no AS number FROM tranca_numbers
  WHERE aborted = 0 AND counter NOT LIKE '#%' AND serial_no NOT IN (SELECT number FROM invoice)`

export interface Scene {
  readonly rig: Rig
  readonly erps: readonly Erp[]
  readonly clerk: Clerk
  readonly calendar: Calendar
  readonly random: Random
  readonly directory: string
  readonly signal: AbortSignal
  /** How far the party goes back. */
  readonly lostMs: number
  readonly say: (line: string) => void
}

export interface Fault {
  readonly about: string
  readonly loses: Loss
  play(scene: Scene): Promise<void>
}

export const faults = {
  failover: {
    about: 'a standby is cut off, and later promoted',
    loses: 'commits',
    async play(scene) {
      const standbys = await openStandbys(scene)
      await Promise.all(standbys.map((standby) => standby.cutOff()))
      await work(scene)
      await changeServer(scene, standbys)
    },
  },
  switchover: {
    about: 'a standby that has everything is promoted; some programs are stopped meanwhile',
    loses: 'open',
    async play(scene) {
      const standbys = await openStandbys(scene)
      const stopped = scene.erps.filter(() => scene.random.chance(0.5))
      scene.say(`stopped: ${stopped.map(({ name }) => name).join(', ') || 'none'}`)
      await Promise.all(stopped.map((erp) => erp.stop()))
      await changeServer(scene, standbys)
      for (const erp of stopped) erp.start()
    },
  },
  restore: {
    about: 'all programs are stopped, and a dump is restored',
    loses: 'commits',
    async play(scene) {
      const restores = await Promise.all(databasesOf(scene).map((databases) => databases.backUp()))
      await work(scene)
      await Promise.all(scene.erps.map((erp) => erp.stop()))
      await Promise.all(restores.map((restore) => restore()))
      for (const erp of scene.erps) erp.start()
    },
  },
  'restore-elsewhere': {
    about:
      'a backup is restored, that of PostgreSQL at another address, and doctor names the loss before the users return',
    loses: 'commits',
    async play(scene) {
      const { rig, erps, signal } = scene
      const restores = await Promise.all(databasesOf(scene).map((one) => one.backUpFiles?.() ?? one.backUp()))
      await work(scene)
      await Promise.all(erps.map((erp) => erp.stop()))
      await Promise.all(restores.map((restore) => restore()))
      for (const erp of erps) {
        erp.isPaused = true
        erp.reconnect()
        erp.start()
      }
      const isNamed = async () => {
        const lost = (await findingsOf(rig)).filter(({ code }) => code === 'numbersLost')
        return erps.every(({ name }) => lost.some(({ values }) => values.namespace === name))
      }
      await until('doctor names the loss', isNamed, { signal, timeoutMs: PATIENCE_MS, pollMs: 1_000 })
      for (const erp of erps) erp.isPaused = false
    },
  },
  'hidden-timeline': {
    about: 'PostgreSQL hides its timeline, and the programs die in a failover that loses their last COMMITs',
    loses: 'commits',
    async play(scene) {
      const { erps, signal } = scene
      await Promise.all(erps.map((erp) => erp.stop()))
      for (const databases of databasesOf(scene)) await databases.hideTimeline?.()
      for (const erp of erps) erp.start()
      const [standbys] = await Promise.all([openStandbys(scene), whenPosting(erps, signal)])
      const drivers = await driversOf(scene)
      await commitLast(scene, drivers, standbys)
      await changeServer(scene, standbys)
      await Promise.all(drivers.map((driver) => driver.kill()))
      for (const erp of erps) erp.isPaused = false
    },
  },
  'two-members': {
    about: 'older copies of two members start',
    loses: 'nothing',
    play: (scene) => setBackMembers(scene, 2),
  },
  'all-members': {
    about: 'older copies of all members start',
    loses: 'nothing',
    play: (scene) => setBackMembers(scene, 3),
  },
  'members-and-database': {
    about: 'older copies of all members start, and the database has lost the same time',
    loses: 'history',
    async play(scene) {
      const { erps, signal } = scene
      await Promise.all(erps.map((erp) => erp.stop()))
      for (const erp of erps) erp.start({ env: { ERP_CONNECTOR: '1' } })
      const [standbys] = await Promise.all([openStandbys(scene), whenPosting(erps, signal)])
      await setBackMembers(scene, 3, standbys)
    },
  },
  backup: {
    about: 'all members are lost, and the cluster is restored from a backup',
    loses: 'nothing',
    async play(scene) {
      const { rig, calendar, directory, signal } = scene
      const { members: cluster } = rig
      const [first, ...others] = cluster.members
      const file = join(directory, 'erp.tranca')
      rmSync(file, { force: true })
      await rig.tranca('backup', '--out', file)
      await work(scene)
      await Promise.all(cluster.members.map(({ name }) => cluster.kill(name)))
      const { index } = JSON.parse(await rig.tranca('backup', 'show', file, '-o', 'json'))
      const restore = ['restore', '--from', file, '--config', first!.config, '--index', String(index)]
      await calendar.runOn(first!.name, restore, signal)
      await cluster.restart(first!.name)
      for (const member of others) await repair(rig, member)
      await whenAllVote(rig, signal)
      await releaseCounters(scene, false)
    },
  },
  client: {
    about: 'a program goes back to before its COMMITs: the database has them, and it does not know',
    loses: 'nothing',
    async play(scene) {
      const { erps, signal, say } = scene
      const countUnseen = async (erp: Erp, before: number): Promise<number> => {
        const broken = new Set(erp.broken.slice(before).map(({ id }) => id))
        return (await erp.invoices()).filter(({ act }) => broken.has(act)).length
      }
      const goBack = async (erp: Erp): Promise<void> => {
        const before = erp.broken.length
        // Now and then no user has an invoice open.
        const hasUnseen = async () => {
          erp.commitUnseen()
          await whenPosting([erp], signal)
          return (await countUnseen(erp, before)) || undefined
        }
        const options = { signal, timeoutMs: PATIENCE_MS }
        say(`${erp.name}: unseen COMMITs: ${await until(`${erp.name} misses a COMMIT`, hasUnseen, options)}`)
        for (const { number } of await erp.query<{ number: string }>(WITHOUT_INVOICE))
          erp.withoutInvoice.push(number)
      }
      await Promise.all(erps.map(goBack))
    },
  },
  freeze: {
    about: 'a program is frozen with open numbers, while another one settles them',
    loses: 'nothing',
    async play(scene) {
      const { erps, random, signal } = scene
      const frozen = await driversOf(scene)
      for (const driver of frozen) driver.freeze()
      // Without their transactions, the numbers return and go to other documents.
      for (const erp of erps) if (random.chance(0.5)) erp.reconnect()
      const others = erps.map((erp) => erp.start())
      await delay(RESERVATION_MS, undefined, { signal })
      await work(scene)
      for (const { pid } of frozen) process.kill(pid, 'SIGCONT')
      await Promise.all(others.map((server) => server.stop()))
    },
  },
  kill: {
    about: 'a program is killed with open numbers, and starts again',
    loses: 'nothing',
    async play(scene) {
      await Promise.all((await driversOf(scene)).map((driver) => driver.kill()))
    },
  },
} satisfies Record<string, Fault>

export type FaultName = keyof typeof faults

/** The time that will be lost. Each ERP posts documents in it. */
async function work({ rig, erps, calendar, lostMs, signal }: Scene): Promise<void> {
  const waitedMs = Math.min(lostMs, WAITED_MS_MAX)
  await Promise.all([whenPosting(erps, signal), delay(waitedMs, undefined, { signal })])
  if (lostMs === waitedMs) return
  await calendar.skip(lostMs - waitedMs, rig, signal)
  await whenPosting(erps, signal)
}

function databasesOf({ erps }: Scene) {
  return [...new Set(erps.map(({ databases }) => databases))]
}

function openStandbys(scene: Scene) {
  return Promise.all(databasesOf(scene).map((databases) => databases.openStandby()))
}

async function changeServer({ erps }: Scene, standbys: readonly { promote(): Promise<void> }[]) {
  for (const erp of erps) erp.port.lead(undefined)
  await Promise.all(standbys.map((standby) => standby.promote()))
  for (const erp of erps) erp.reconnect()
}

function driversOf({ erps, signal }: Scene) {
  const options = { signal, timeoutMs: PATIENCE_MS }
  return Promise.all(erps.map((erp) => until(`${erp.name} runs`, () => erp.servers[0]?.driver, options)))
}

async function hasOpenInvoice({ databases, name, lastAct }: Erp): Promise<boolean> {
  const sql =
    databases.engine === 'postgresql'
      ? `SELECT 'found' FROM pg_stat_activity WHERE datname = '${name}' AND state = 'idle in transaction' AND query LIKE 'INSERT INTO invoice%'`
      : `SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED; SELECT 'found' AS state FROM invoice WHERE act = ${lastAct}`
  return /(?<!')found/.test(await databases.run(sql, name))
}

/** Each program freezes with one open invoice, and only the primary gets its COMMIT. So the standby lacks no mark and no confirmed row. */
async function commitLast(
  { erps, signal }: Scene,
  drivers: readonly Driver[],
  standbys: readonly Standby[],
): Promise<void> {
  const options = { signal, timeoutMs: PATIENCE_MS }
  const open = async (erp: Erp, at: number): Promise<number> => {
    erp.isPaused = true
    await until(`${erp.name} is idle`, () => erp.isIdle, options)
    void erp.post(drivers[at]!, [['draw'], INSERT, ['sleep', PATIENCE_MS]])
    await until(`${erp.name} has an open invoice`, () => hasOpenInvoice(erp), options)
    drivers[at]!.freeze()
    return erp.lastAct
  }
  const acts = await Promise.all(erps.map(open))
  await Promise.all(standbys.map((standby) => standby.catchUp().then(() => standby.cutOff())))
  for (const [at, erp] of erps.entries()) {
    erp.commitUnseen()
    const stored = async () => (await erp.invoices()).find(({ act }) => act === acts[at])
    // Another program may have read and sent this invoice.
    erp.commits.push(await until(`${erp.name} has the invoice`, stored, options))
  }
}

/** @param standbys they are cut off when the copies are made, and promoted when those start */
async function setBackMembers(scene: Scene, count: number, standbys: readonly Standby[] = []): Promise<void> {
  const { rig, random, signal, say } = scene
  const { members: cluster, admin } = rig
  const copied = random.sample(cluster.members, count)
  const others = cluster.members.filter((member) => !copied.includes(member))
  const each = (act: (member: DevMember) => unknown) => Promise.all(copied.map(act))
  const statusOf = async ({ client }: DevMember) => (await admin.ask(client, 'status')).status
  const options = { signal, timeoutMs: PATIENCE_MS, pollMs: 200 }

  // A snapshot of a virtual machine has the disk of one moment.
  await each(({ name }) => cluster.kill(name, 'SIGSTOP'))
  await each(({ data }) => cpSync(data, `${data}-old`, { recursive: true }))
  await Promise.all(standbys.map((standby) => standby.cutOff()))
  await each(({ name }) => cluster.kill(name, 'SIGCONT'))
  await work(scene)
  await each(({ name }) => cluster.kill(name))
  if (standbys.length > 0) await changeServer(scene, standbys)
  // A leader that stays in office has lost nothing.
  for (const member of others)
    await until('nobody leads', async () => (await statusOf(member)).role !== 'leader', options)
  for (const { data } of copied) {
    rmSync(data, { recursive: true })
    cpSync(`${data}-old`, data, { recursive: true })
    rmSync(`${data}-old`, { recursive: true })
  }
  await each(({ name }) => cluster.restart(name))
  await cluster.leader(options)

  const mayBeWhole = others.length > 0 && scene.lostMs <= MEMORY_LAG_MS
  const finding = await whenSetBack(scene, mayBeWhole)
  if (finding === undefined) return say(`nothing was lost: ${others[0]!.name} had all that a client saw`)
  const { values, text } = finding
  say(`copies of ${copied.map(({ name }) => name).join(', ')}; witness: ${values.witness}`)
  await until(
    'the alarm says so',
    async () => (await alarmsOf(rig, scene.directory)).texts.includes(text),
    options,
  )
  if (standbys.length > 0) await recallNumbers(scene)
  await releaseCounters(scene, standbys.length > 0)
  const { members } = await statusOf(await cluster.leader(options))
  for (const { name, config } of others) {
    if (!['forked', 'doubted'].includes(members.find((one) => one.name === name)?.state ?? '')) continue
    say(`${name} has another history, and is repaired`)
    await cluster.stop(name)
    await repair(rig, { name, config })
  }
  await whenAllVote(rig, signal)
}

async function repair(rig: Rig, { name, config }: Pick<DevMember, 'name' | 'config'>): Promise<void> {
  await rig.tranca('node', 'repair', '--config', config)
  await rig.members.restart(name)
}

async function whenAllVote({ members: cluster, admin }: Rig, signal: AbortSignal): Promise<void> {
  const options = { signal, timeoutMs: PATIENCE_MS, pollMs: 200 }
  const hasVotes = async () => {
    const { status } = await admin.ask((await cluster.leader(options)).client, 'status')
    return status.members.every(({ role, state }) => role === 'voter' && state !== 'forked')
  }
  await until('all members vote', hasVotes, options)
}

/** The finding of doctor. With `mayBeWhole`, undefined if all ERPs go on without one: the cluster has accepted each client's mark. */
async function whenSetBack({ rig, erps, signal }: Scene, mayBeWhole: boolean) {
  const ended = new AbortController()
  const options = { signal: AbortSignal.any([signal, ended.signal]), timeoutMs: PATIENCE_MS, pollMs: 200 }
  const look = async () => (await findingsOf(rig)).find(({ code }) => code.startsWith('setBack'))
  try {
    return await Promise.race([
      until('doctor says that the cluster was set back', look, options),
      ...(mayBeWhole ? [whenPosting(erps, options.signal).then(look)] : []),
    ])
  } finally {
    ended.abort()
  }
}

/** The clients tell the cluster their last numbers. */
async function recallNumbers({ rig, erps, signal }: Scene): Promise<void> {
  const hasReported = async ({ name }: Erp) =>
    (await findingsOf(rig)).some(({ code, values }) => code === 'committedAhead' && values.namespace === name)
  const options = { signal, timeoutMs: PATIENCE_MS, pollMs: 500 }
  for (const erp of erps.filter(({ remembers }) => remembers))
    await until(`doctor names the last number of ${erp.name}`, () => hasReported(erp), options)
}

/** @param isDatabaseBehind then the clerk looks up the last document of each client that does not remember it */
async function releaseCounters(scene: Scene, isDatabaseBehind: boolean): Promise<void> {
  const { rig, erps, clerk } = scene
  // The PCs of ordinary days have drawn nothing in the lost time.
  for (const namespace of (await rig.admin.request({ op: 'namespace.list' })).namespaces) {
    if (erps.some(({ name }) => name === namespace)) continue
    const { sequences } = await rig.admin.request({ op: 'sequence.list', namespace })
    const lasts = sequences.map(({ name, scope, last = '0' }) => [
      `last:${[namespace, name, scope.company, scope.branch, scope.period].filter(Boolean).join('/')}`,
      last,
    ])
    if (lasts.length > 0)
      await clerk.settle({
        namespace,
        answers: { ...Object.fromEntries(lasts), latest: 'yes', nothingNew: 'yes' },
      })
  }
  for (const erp of erps) {
    const last = erp.commits
      .map(({ number }) => number)
      .sort()
      .at(-1)!
    const isAsked = isDatabaseBehind && !erp.remembers
    await settleNumbers(scene, erp, isAsked ? { [`last:${erp.name}/${SEQUENCE}`]: last } : {})
  }
}
