import { type Admin, openAdmin } from '@tranca/client'
import { request } from '@tranca/testbed/http/request'
import { readTls, type TlsFiles } from '@tranca/testbed/tls'
import { cpuSecondsOf, machineCpuSeconds } from '@tranca/tool'

/** One node of the cluster during a row. `undefined`: not known, because the node runs on another machine. */
export interface NodeUsage {
  readonly name: string
  readonly role: string
  readonly cpuSeconds: number | undefined
  readonly rssBytes: number | undefined
  /** The size of the log on disk at the end of the row. Segments count with their full size. */
  readonly logBytes: number | undefined
}

/** A node process on this machine. */
export interface LocalNode {
  readonly name: string
  readonly pid: number | undefined
  readonly admin: string
}

/** The resources that all nodes and the whole machine used during a row. */
export interface Usage {
  readonly nodes: readonly NodeUsage[]
  /** Processor time of the whole machine, with nodes and clients; `undefined` if it is not known. */
  readonly machineCpuSeconds: number | undefined
}

/** Seconds of all commands in each stage at their leader. */
export interface StageTotals {
  commands: number
  readonly seconds: Record<string, number>
}

interface Look {
  /** Processor time of each node, by name. */
  readonly nodes: ReadonlyMap<string, number | undefined>
  readonly machine: number | undefined
}

/** Measures the resources of the nodes: through /proc for processes of this machine, otherwise through `status`. */
export class NodeWatch {
  readonly #admin: Admin
  readonly #local: readonly LocalNode[]
  readonly #tls: TlsFiles | undefined
  #looks: Look[] = []

  constructor(addresses: readonly string[], local: readonly LocalNode[], tls: TlsFiles | undefined) {
    this.#admin = openAdmin(addresses, { tls: readTls(tls) })
    this.#tls = tls
    this.#local = local
  }

  /** Takes little time, because it sends no request to the nodes. */
  readonly look = (): void => {
    const nodes = new Map(this.#local.map(({ name, pid }) => [name, cpuSecondsOf(pid)]))
    const machine = this.#local.length === 0 ? undefined : machineCpuSeconds()
    this.#looks = [...this.#looks.slice(-1), { nodes, machine }]
  }

  /** The difference between the last two measurements. */
  async report(): Promise<Usage> {
    const [first, last] = this.#looks
    const reports = await this.#admin.statusOfAll()
    const found: NodeUsage[] = []
    for (const report of reports) {
      if (!report.ok) continue
      const { name, role, memory } = report.status
      const local = this.#local.find((node) => node.name === name)
      found.push({
        name,
        role,
        cpuSeconds: difference(first?.nodes.get(name), last?.nodes.get(name)),
        rssBytes: memory?.rssBytes,
        logBytes:
          local === undefined ? undefined : await metricOf(local.admin, 'tranca_log_size_bytes', this.#tls),
      })
    }
    return {
      nodes: found.sort((a, b) => Number(b.role === 'leader') - Number(a.role === 'leader')),
      machineCpuSeconds: difference(first?.machine, last?.machine),
    }
  }

  /** Software of the nodes. */
  async version(): Promise<string> {
    const reports = await this.#admin.statusOfAll()
    return [...new Set(reports.flatMap((report) => (report.ok ? [report.status.version] : [])))].join(', ')
  }

  /** Index of the last entry of the log. */
  async lastIndex(): Promise<number> {
    const reports = await this.#admin.statusOfAll()
    return Math.max(0, ...reports.map((report) => (report.ok ? report.status.lastIndex : 0)))
  }

  /** The sum of the times of all nodes so far. Only a leader measures them. */
  async stages(): Promise<StageTotals> {
    const totals: StageTotals = { commands: 0, seconds: {} }
    for (const { admin } of this.#local) {
      const text = await metricsOf(admin, this.#tls)
      totals.commands += Number(/^tranca_stage_commands_total\S* (\S+)/m.exec(text)?.[1] ?? 0)
      for (const [, stage, value] of text.matchAll(/^tranca_stage_seconds_total\{stage="(\w+)"\S* (\S+)/gm)) {
        totals.seconds[stage!] = (totals.seconds[stage!] ?? 0) + Number(value)
      }
    }
    return totals
  }

  close(): Promise<void> {
    return this.#admin.close()
  }
}

function difference(before: number | undefined, after: number | undefined): number | undefined {
  return before === undefined || after === undefined ? undefined : after - before
}

/** One value of a node; `undefined` if it is not known. */
export async function metricOf(
  admin: string,
  name: string,
  tls: TlsFiles | undefined,
): Promise<number | undefined> {
  const found = new RegExp(`^${name}(?:\\{\\S*)? (\\S+)`, 'm').exec(await metricsOf(admin, tls))
  return found === null ? undefined : Number(found[1])
}

/** Empty if it is not known. */
async function metricsOf(admin: string, tls: TlsFiles | undefined): Promise<string> {
  try {
    const options = { ...readTls(tls), agent: false, signal: AbortSignal.timeout(5_000) }
    return (await request(`${tls ? 'https' : 'http'}://${admin}/metrics`, options)).text
  } catch {
    return ''
  }
}
