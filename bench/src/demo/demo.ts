import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type PortChoice, softHardlockFolder, startDevCluster } from '@tranca/dev-cluster'
import { writeHistory } from '@tranca/history-checker'
import {
  type AuditReport,
  audit,
  auditOrderOfEffects,
  collectState,
  observedOperations,
  outcomeOf,
  untilExpired,
} from '@tranca/observe'
import type { Lab } from '@tranca/testbed/address/lab'
import { whole } from '@tranca/testbed/text'
import { startDevGateway } from 'tranca/dev-gateway'
import { limits } from '../limits.ts'
import { type RunResult, runWorkload } from '../workload/run.ts'
import { tasksOf, type Workload } from '../workload/workload.ts'
import { DemoVendor } from './demo-vendor.ts'
import type { Display } from './display.ts'
import { LeaderKill } from './failover.ts'
import { installLicenses } from './install-key.ts'
import { invoiceNamespace, survivesItsServer } from './invoice-in-doubt.ts'
import { loadState, saveState } from './keepsake.ts'
import { holdSomething, lookAroundLines } from './look-around.ts'
import { workThroughTheNight } from './night-shift.ts'
import { whoCouldLead } from './successors.ts'
import { closingLines, summaryLines } from './summary.ts'

const hourMs = 3_600_000

export interface DemoOptions {
  readonly workload: Workload
  readonly directory: string
  readonly fresh: boolean
  /** End after the summary. Otherwise the cluster runs until `signal`. */
  readonly exit: boolean
  readonly display: Display
  /** The file for all calls for locks and numbers, for `npm run check-history`. */
  readonly history?: string | undefined
  /** Hosts for the members. In this case, clients know only the virtual address. */
  readonly lab?: Lab | undefined
  /** For a new cluster; default: 5555.. if free. */
  readonly ports?: PortChoice
  /** Each line that somebody types after the summary kills the leader. Absent: nobody types. */
  readonly input?: NodeJS.ReadableStream | undefined
  readonly signal: AbortSignal
}

const restartAfterMs = 3_000

/** Starts a cluster, runs the workload with a failover in the middle, and audits it. */
export async function runDemo(options: DemoOptions): Promise<AuditReport> {
  const { workload, directory, display, lab, signal } = options
  const { licenses } = workload
  const deaths: string[] = []
  const cluster = await startDevCluster({
    directory,
    members: 3,
    fresh: options.fresh,
    ports: options.ports,
    ...(lab && { ...lab.members, ports: 'free' }),
    vendorPublicKey: licenses === undefined ? undefined : (at) => new DemoVendor(at).publicKeyFile(),
    hardlockFolder: licenses && ((member) => softHardlockFolder(directory, member)),
    onExit: (member, end, expected) => {
      if (expected) return
      const text = `${member.name} ended by itself (${end.signal ?? `exit code ${end.code}`}); its log: ${member.log}`
      deaths.push(text)
      display.event(text)
    },
  })
  let gateway: Awaited<ReturnType<typeof startDevGateway>> | undefined
  try {
    const { members } = cluster
    const addresses = lab ? [members[0]!.client.replace(/^.*:/, `${lab.address}:`)] : cluster.addresses
    display.line(`Cluster of three processes; data, configurations and logs in ${cluster.directory}`)
    await cluster.whenReady({ signal })
    display.event(
      `${(await cluster.leader({ signal })).name} leads; clients connect to ${addresses.join(', ')}`,
    )

    // The members of a lab are in networks of their own.
    gateway = lab ? undefined : await startDevGateway(members[0]!.config)
    const monitor = gateway && `${gateway.url}/monitor/`
    if (monitor) display.event(`watch licenses, locks and the failover in a browser: ${monitor}`)

    const { namespace } = workload
    const keepsake = join(cluster.directory, 'audit.json')
    const earlier = loadState(keepsake)
    const onEvent = (text: string): void => display.event(text)
    if (licenses !== undefined) {
      const vendor = new DemoVendor(cluster.directory)
      const names = members.map(({ name }) => name)
      await installLicenses({ plan: licenses, vendor, members: names, addresses, namespace, onEvent })
      display.event(await whoCouldLead(addresses))
    }
    // The usage report has whole hours, so it begins with the hour of the start.
    const usageFromMs = Math.floor(Date.now() / hourMs) * hourMs
    const before = await collectState({ addresses, namespace, usageFromMs })
    if (before.sequences.length > 0) {
      display.event(
        `${before.sequences.length} sequences exist from earlier runs, and their numbers continue`,
      )
    }

    const users = workload.servers.reduce((sum, server) => sum + server.users, 0)
    display.event(
      `workload ${workload.name}: ${whole(users)} users on ${workload.servers.length} application servers, ` +
        `${whole(tasksOf(workload))} tasks, seed ${workload.seed}`,
    )
    const kill =
      workload.failover === undefined ? undefined : new LeaderKill({ ...workload.failover, cluster, onEvent })
    let run: RunResult
    try {
      run = await runWorkload({
        workload,
        addresses,
        moments: kill === undefined ? [] : [kill],
        onStart: (progress) => {
          display.start(
            progress,
            (address) => members.find((each) => each.client === address)?.name ?? address,
          )
        },
        onEvent,
        signal,
      })
    } finally {
      display.stop()
    }

    await survivesItsServer({ addresses, namespace: invoiceNamespace(namespace), onEvent })
    const cut = run.history.clients.filter((client) => client.end === 'cut').map((client) => client.session)
    if (cut.length > 0) display.event('waiting until the sessions of crashed processes have expired')
    const withinMs = workload.session.ttlMs + limits.expiryGraceMs
    await untilExpired({ addresses, namespace, sessions: cut, withinMs })
    const after = await collectState({ addresses, namespace, usageFromMs })
    saveState(keepsake, after)
    const operations = observedOperations({
      history: run.history,
      before: before.sequences,
      after: after.sequences,
    })
    if (options.history !== undefined) {
      writeFileSync(options.history, writeHistory(operations))
      display.event(`all calls of the clients are in ${options.history}`)
    }
    const audited = audit({
      history: run.history,
      before,
      after,
      earlier,
      surprises: [...run.surprises, ...deaths],
    })
    const verdicts = [...audited.verdicts, auditOrderOfEffects(operations)]
    const report: AuditReport = { ok: outcomeOf(verdicts) === 'ok', verdicts }
    const used = { before: before.licenses, after: after.licenses }
    display.line()
    for (const line of summaryLines(run, kill?.report, report, used)) display.line(line)
    if (licenses !== undefined) {
      display.line()
      display.line('Hardlocks')
      display.line(`  ${await whoCouldLead(addresses)}`)
      display.line('  whoever is named has proved to the leader that it holds a hardlock of the license key')
    }

    const close = (...next: [string, string]): void => {
      display.line()
      for (const line of closingLines(run, kill?.report, report, next)) display.line(line)
    }
    if (options.exit || signal.aborted) {
      close(
        'npm start, which keeps the cluster running for your browser',
        'docs/first-hour.md, for your own machines',
      )
    } else {
      const session = await holdSomething(workload, addresses)
      display.line()
      for (const line of lookAroundLines({ workload, addresses, members })) display.line(line)
      close(
        monitor ? `open ${monitor} in a browser` : 'the commands above, in another terminal',
        `${options.input ? 'Enter kills the leader again; ' : ''}Ctrl-C stops the cluster`,
      )
      const failover = { ...workload.failover, at: 1, cluster, onEvent }
      const killLeader = () => new LeaderKill({ restartAfterMs, ...failover }).act()
      await Promise.all([
        workThroughTheNight({ session, workload, signal }),
        untilStopped(options.input, killLeader, signal),
      ])
      display.line('Stopping the cluster; its data stays.')
      await session.close({ deadlineMs: 2_000 })
    }
    return report
  } finally {
    await gateway?.thread.close()
    await cluster.close()
  }
}

/** One failover at a time: a cluster of three cannot do without two. */
async function untilStopped(
  input: NodeJS.ReadableStream | undefined,
  killLeader: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  let failover = Promise.resolve()
  let isOver = true
  const onLine = () => {
    if (!isOver) return
    isOver = false
    failover = killLeader().finally(() => {
      isOver = true
    })
  }
  input?.on('data', onLine)
  await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }))
  input?.off('data', onLine)
  input?.pause()
  await failover
}
