import { millis, whole } from '@tranca/testbed/text'
import { formatTable } from '@tranca/tool'
import { fold } from '@tranca/tool/internal/fold'
import { cells, libraries, storesDocument, USERS_MAX } from './cells.ts'
import type { GuideResult, GuideRow } from './run.ts'

const WIDTH = 80
const INDENT = '  '

interface Aim {
  readonly text: string
  /** The figures that the aim is about, each with its name. A figure is NaN if one of its rows is missing. */
  readonly figures: (find: (client: string, id: string) => GuideRow | undefined) => [string, number][]
  readonly holds: (figure: number) => boolean
}

const requests = cells.filter(({ call }) => storesDocument(call))
const WITH_WORK = `request-20ms/${USERS_MAX}`
const ratio = (a = Number.NaN, b = Number.NaN): number => a / b

const aims: readonly Aim[] = [
  {
    text: 'a whole request takes at most 4 entries in every library',
    figures: (find) =>
      libraries.map((client) => {
        const rows = requests.flatMap(({ id }) => find(client, id) ?? [])
        return [client, rows.length > 0 ? Math.max(...rows.map(({ entries }) => entries)) : Number.NaN]
      }),
    holds: (entries) => entries <= 4,
  },
  {
    text: "a whole request of .NET costs the leader at most 2 times Java's",
    figures: (find) =>
      requests.map(({ id }) => [id, ratio(find('dotnet', id)?.leaderCpuMs, find('java', id)?.leaderCpuMs)]),
    holds: (times) => times <= 2,
  },
  {
    text: `in ${WITH_WORK}, every client has at least 10 times PostgreSQL's rate`,
    figures: (find) =>
      [...libraries, 'http'].map((client) => [
        client,
        ratio(find(client, WITH_WORK)?.perSecond, find('postgres', WITH_WORK)?.perSecond),
      ]),
    holds: (times) => times >= 10,
  },
]

export function guideLines({ machine, seconds, rows, failed }: GuideResult): string[] {
  return [
    ...folded(`${machine.cores} cores (${machine.model}), Node ${machine.node}, ${seconds} s for each row`),
    '',
    ...tableLines(rows),
    '',
    ...aims.flatMap((aim) => aimLines(aim, rows)),
    ...failed.flatMap(({ client, reason }) => ['', ...folded(`FAILED: ${client}: ${reason}`)]),
  ]
}

function tableLines(rows: readonly GuideRow[]): string[] {
  const figures = ['a second', 'p50 ms', 'entries', 'client µs', 'leader µs']
  const columns = [
    { title: 'call/users' },
    { title: 'client' },
    ...figures.map((title) => ({ title, align: 'right' as const })),
  ]
  const lines = cells.flatMap(({ id }) =>
    rows
      .filter((row) => row.id === id)
      .map(({ client, perSecond, medianMs, entries, clientCpuMs, leaderCpuMs }, at) => [
        at === 0 ? id : '',
        client,
        whole(perSecond),
        millis(medianMs),
        client === 'postgres' ? '' : entries.toFixed(2),
        whole(1_000 * clientCpuMs),
        client === 'postgres' ? '' : whole(1_000 * leaderCpuMs),
      ]),
  )
  return formatTable(columns, lines).trimEnd().split('\n')
}

/** Figures are judged as they are printed, with one decimal. So an entry of background work does not miss an aim. */
function aimLines({ text, figures, holds }: Aim, rows: readonly GuideRow[]): string[] {
  const all = figures((client, id) => rows.find((row) => row.client === client && row.id === id))
  const known = all
    .filter(([, figure]) => Number.isFinite(figure))
    .map(([name, figure]) => ({ name, shown: figure.toFixed(1), isMet: holds(Number(figure.toFixed(1))) }))
  if (known.length === 0) return folded(`not measured: ${text}`)
  const whenMet = known.length < all.length ? 'holds where measured' : 'holds'
  const list = known.map(({ name, shown, isMet }) => `${name}=${shown}${isMet ? '' : '!'}`).join(', ')
  return [
    ...folded(`${known.every(({ isMet }) => isMet) ? whenMet : 'MISSED'}: ${text}`),
    ...folded(list, WIDTH - INDENT.length).map((line) => INDENT + line),
  ]
}

function folded(text: string, width = WIDTH): string[] {
  return fold(text, width).split('\n')
}
