import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { UsageError } from '@tranca/tool'
import { until } from '@tranca/tool/until'
import { limits } from '../limits.ts'
import { thisMachine } from '../machine.ts'
import { median } from '../median.ts'
import { defineDrill, withCleanup } from '../runner.ts'
import { watchDrops } from './drops.ts'
import { type Fault, faults } from './faults.ts'
import { compileJavaClient } from './java-client.ts'
import { Keepalived } from './keepalived.ts'
import { type Family, Lab } from './lab.ts'
import { openMembers } from './members.ts'
import { type Client, monotonicMs, type Sight, Watcher } from './watcher.ts'

export type Mover = 'tranca' | 'keepalived'

export interface Row extends Sight {
  readonly mover: Mover
  readonly fault: string
  readonly trial: number
  /**
   * How often the cluster's floating IP address was removed from a machine during an injected fault that should not
   * move the address, such as a brief pause of a process.
   */
  readonly needlessDrops: number
  /** Whether the leader's machine lacked its own address at the end of the fault. */
  readonly hasLostOwn: boolean
}

/** Both are watched for a while after they are served: a second owner may come late. */
const AFTER_MS = 1_500
/** A member that is younger than the address's lifetime does not know all leases. Faults that last wait for this age. */
const AGE_MS = 3_500

export const address = defineDrill({
  name: 'address',
  summary: 'the virtual address, also compared with keepalived',
  about: `Three members on hosts of their own, and a client at a fourth that knows one address and nothing else. The drill
    harms the member that has the address. It tells how long the client had no answer: with new connections, with a
    standing session, and with one of the Python client. An observer asks every 20 ms whether two machines answer at the
    address.`,
  needs: ['network'],
  moreNeeds: ({ peer }) => (peer ? [peer] : []),
  names: { label: 'FAULT', choices: Object.fromEntries(faults.map(({ name, summary }) => [name, summary])) },
  options: {
    trials: { about: 'of each fault', range: [1, limits.trialsMax], default: 3 },
    'only-address': {
      about: "a firewall keeps the clients from the members' own addresses, which their libraries learn",
    },
    'all-libraries': { about: 'also a session of the clients for asyncio and for Java; needs javac' },
    ipv6: { about: 'with an address of IPv6', notWith: ['peer'] },
    peer: {
      about: 'then the same with keepalived moving the address, as in docs/virtual-address.md',
      choices: ['keepalived'],
    },
    json: { about: 'write everything that was seen to this file', text: 'FILE' },
  },
  async run(options, { names, directory, signal, say }) {
    const { trials, 'only-address': isConfined, ipv6, peer, json } = options
    // Nobody can serve a client that reaches neither the leader nor another member.
    const possible = faults.filter(({ name }) => !isConfined || name !== 'client-cut')
    if (isConfined && names.includes('client-cut'))
      throw new UsageError('--only-address: not with client-cut')
    const wanted = names.length === 0 ? possible : possible.filter(({ name }) => names.includes(name))
    const java = options['all-libraries'] ? await compileJavaClient(join(directory, 'classes')) : undefined
    const rows: Row[] = []
    const movers: readonly Mover[] = peer ? ['tranca', peer] : ['tranca']
    for (const mover of movers) {
      const given = {
        wanted,
        trials,
        home: directory,
        signal,
        isConfined,
        java,
        family: ipv6 ? 6 : 4,
      } as const
      await drillMover(mover, given, (row) => {
        rows.push(row)
        say(`  ${mover} ${row.fault} ${row.trial}: ${textOf(row)}`)
      })
    }
    for (const line of table(rows, wanted, movers)) say(line)
    if (json !== undefined)
      writeFileSync(json, `${JSON.stringify({ format: 1, machine: thisMachine(), rows }, undefined, 2)}\n`)
    const trialsWith = (isBroken: (row: Row) => boolean) =>
      rows
        .filter((row) => row.mover === 'tranca' && isBroken(row))
        .map((row) => `${row.fault} ${row.trial}: ${textOf(row)}`)
    return [
      { promise: 'never two owners', violations: trialsWith((row) => row.twoOwnersMs > 0) },
      {
        promise: 'a brief stall does not cost the address',
        violations: trialsWith((row) => row.needlessDrops > 0),
      },
      { promise: 'a machine keeps its own address', violations: trialsWith((row) => row.hasLostOwn) },
    ]
  },
})

/** Does these faults to one cluster, whose address this mover moves. */
export async function drillMover(
  mover: Mover,
  given: {
    wanted: readonly Fault[]
    trials: number
    home: string
    signal: AbortSignal
    family: Family
    isConfined: boolean
    java?: readonly string[] | undefined
  },
  onRow: (row: Row) => void,
): Promise<void> {
  const { signal } = given
  mkdirSync(given.home, { recursive: true })
  const directory = mkdtempSync(join(given.home, 'drill-address-'))
  await withCleanup(async (defer) => {
    defer(() => rmSync(directory, { recursive: true, force: true }))
    const lab = await Lab.make(given.family)
    defer(() => lab.remove())
    if (given.isConfined) await lab.confine()
    const options = mover === 'tranca' ? {} : { virtualAddress: undefined }
    const { rig, ports } = await openMembers(lab, { directory, signal, defer }, options)
    const { members: cluster, admin } = rig
    const agedMs = monotonicMs() + AGE_MS
    if (mover === 'keepalived') {
      const keepalived = new Keepalived(lab, directory, ports)
      defer(() => keepalived.close())
    }
    const watcher = new Watcher(lab, ports, [], given.java)
    defer(() => watcher.close())
    let drops = 0
    watchDrops(lab, defer, () => drops++)
    await watcher.whenReady
    for (const fault of given.wanted) {
      for (let trial = 1; trial <= given.trials; trial++) {
        if (fault.lastsMs !== undefined)
          await delay(Math.max(0, agedMs - monotonicMs()), undefined, { signal })
        const leader = await cluster.leader({ signal })
        await served(watcher, monotonicMs(), signal)
        const struck = { lab, cluster, admin, leader, signal }
        const fromMs = monotonicMs()
        drops = 0
        // What a fault waits for itself, such as the end of a process, is part of it.
        await fault.strike(struck)
        const { serves } = fault
        // Where nobody is served, a stranger has taken the address from a leader that still had it.
        const oneOwnerMs = serves?.length === 0 ? monotonicMs() : fromMs
        if (fault.lastsMs !== undefined) await delay(fault.lastsMs, undefined, { signal })
        await served(watcher, monotonicMs(), signal, serves)
        const toMs = monotonicMs()
        const needlessDrops = fault.keepsAddress ? drops : 0
        const hasLostOwn = !(await lab.has(leader.name, lab.ownOf(leader.name)))
        await fault.mend(struck)
        await cluster.whenReady({ signal, timeoutMs: limits.patienceMs })
        await served(watcher, monotonicMs(), signal)
        await delay(AFTER_MS, undefined, { signal })
        const { silentMs, laterMs } = watcher.between(fromMs, toMs)
        const { twoOwnersMs } = watcher.between(oneOwnerMs, monotonicMs())
        onRow({ mover, fault: fault.name, trial, silentMs, laterMs, twoOwnersMs, needlessDrops, hasLostOwn })
      }
    }
  })
}

async function served(
  watcher: Watcher,
  sinceMs: number,
  signal: AbortSignal,
  who?: readonly Client[],
): Promise<void> {
  await until('clients are served', () => watcher.isServed(sinceMs, who), { signal })
}

function textOf({ silentMs, twoOwnersMs, needlessDrops, hasLostOwn }: Row): string {
  const owners = twoOwnersMs > 0 ? `TWO OWNERS for ${Math.round(twoOwnersMs)} ms` : 'one owner'
  const silences = Object.entries(silentMs).map(([client, ms]) => `${Math.round(ms)} ms (${client})`)
  const harms = `${needlessDrops > 0 ? '; DROPPED' : ''}${hasLostOwn ? '; OWN ADDRESS LOST' : ''}`
  return `no answer for ${silences.join(', ')}; ${owners}${harms}`
}

function table(rows: readonly Row[], wanted: readonly Fault[], movers: readonly Mover[]): string[] {
  const clients = Object.keys(rows[0]?.silentMs ?? {}) as Client[]
  const head = [
    `| fault | moved by | ${clients.map((client) => `${client}: median, worst`).join(' | ')} | last session after fresh | two owners |`,
    `|${'---|'.repeat(clients.length + 4)}`,
  ]
  const cell = (values: readonly number[]) =>
    `${Math.round(median(values))}, ${Math.round(Math.max(...values))} ms`
  return [
    ...head,
    ...wanted.flatMap(({ name }) => {
      return movers.flatMap((mover) => {
        const some = rows.filter((row) => row.fault === name && row.mover === mover)
        if (some.length === 0) return []
        const cells = clients.map((client) => cell(some.map(({ silentMs }) => silentMs[client]!)))
        cells.push(cell(some.map(({ laterMs }) => Math.max(...Object.values(laterMs)))))
        const twoMs = Math.round(Math.max(...some.map(({ twoOwnersMs }) => twoOwnersMs)))
        return [`| ${name} | ${mover} | ${cells.join(' | ')} | ${twoMs === 0 ? 'never' : `${twoMs} ms`} |`]
      })
    }),
  ]
}
