import { median } from '@tranca/testbed/median'
import { millis, table, whole } from '@tranca/testbed/text'
import type { PeerResult, PeerRowResult, SideRound } from './result.ts'

/** The tables of the comparison, for people. */
export function peerLines(results: readonly PeerResult[]): string[] {
  return results
    .filter(({ rows }) => rows.length > 0)
    .flatMap(({ name, version, settings, rows }) => [
      '',
      `Tranca and ${name} ${version} (${settings}), in turns:`,
      ...table(head(name), rows.map(cells)),
      ...rows.flatMap((row) => byProcess(name, row)),
      ...operations(name, rows),
    ])
}

function head(name: string): string[] {
  return [
    'work',
    'clients',
    'a second',
    name,
    'ratio',
    'p50 ms',
    name,
    'ratio',
    'p99 ms',
    name,
    'ratio',
    'us each',
    name,
  ]
}

function cells({ title, clients, ours, theirs, byThroughput, byP50, byP99 }: PeerRowResult): string[] {
  const of = (side: readonly SideRound[], value: (round: SideRound) => number): number =>
    median(side.map(value))
  const both = (value: (round: SideRound) => number, text: (value: number) => string): string[] =>
    [ours, theirs].map((side) => text(of(side, value)))
  return [
    title,
    String(clients),
    ...both((round) => round.perSecond, whole),
    byThroughput.toFixed(2),
    ...both((round) => round.latency.p50Ms, millis),
    byP50.toFixed(2),
    ...both((round) => round.latency.p99Ms, millis),
    byP99.toFixed(2),
    ...both(microsEach, (us) => (Number.isFinite(us) ? whole(us) : '-')),
  ]
}

/** Processor time of all servers for one operation. */
function microsEach({ serverCpuSeconds, latency }: SideRound): number {
  return serverCpuSeconds === undefined ? Number.NaN : (serverCpuSeconds / latency.count) * 1e6
}

/** Where the processor time of a document goes. */
function byProcess(name: string, { id, ours, theirs, baseline }: PeerRowResult): string[] {
  if (ours.some((round) => round.databaseCpuSeconds === undefined)) return []
  const us = (side: readonly SideRound[], part: Extract<keyof SideRound, `${string}CpuSeconds`>): string =>
    whole(median(side.map((round) => ((round[part] ?? Number.NaN) / round.latency.count) * 1e6)))
  const tranca = `clients ${us(ours, 'loadCpuSeconds')}, members ${us(ours, 'serverCpuSeconds')}, database ${us(ours, 'databaseCpuSeconds')}`
  const cost = (round: SideRound, databaseSeconds = Number.NaN): number =>
    (round.loadCpuSeconds + databaseSeconds) / round.latency.count
  const beside = (
    other: string,
    side: readonly SideRound[],
    database: 'serverCpuSeconds' | 'databaseCpuSeconds',
  ): string[] => {
    const ratios = side.map(
      (round, at) => cost(ours[at]!, ours[at]!.databaseCpuSeconds) / cost(round, round[database]),
    )
    return [
      `${id}, us each: ${tranca}; ${other}: clients ${us(side, 'loadCpuSeconds')}, database ${us(side, database)}.`,
      `${id}: clients and database together pay ${median(ratios).toFixed(2)} times as much as with ${other}.`,
    ]
  }
  return [
    ...beside(name, theirs, 'serverCpuSeconds'),
    ...(baseline ? beside('numbers.transaction', baseline, 'databaseCpuSeconds') : []),
  ]
}

function operations(name: string, rows: readonly PeerRowResult[]): string[] {
  const seen = new Map(rows.map(({ title, operation }) => [title, operation]))
  return [
    ...[...seen].map(([title, operation]) => `${title}, with ${name}: ${operation}.`),
    'Medians of the rounds; each ratio is the median of the ratios of one round each, Tranca to the peer. us each:',
    'processor time of all servers for one operation.',
  ]
}
