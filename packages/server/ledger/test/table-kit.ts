// A ledger with a sequence, and clients that check a table in memory.
import type { RequestOf, ResultOf } from '@tranca/protocol'
import { type Client, GAPLESS, granted, SCOPE, World } from './kit.ts'

type Answer = ResultOf<'sequence.checkTable'>
type Start = RequestOf<'sequence.checkTable'>['start']
export type Drawn = ResultOf<'sequence.reserve'>
/** Rows as `counter serial_no`. */
export type Table = Set<string>

export const DATABASE = 7
export const DAY_MS = 86_400_000

export function open(spec: object = GAPLESS, level?: number) {
  const world = new World({}, level)
  const [a, b] = [world.open('a'), world.open('b')]
  a.do({ op: 'sequence.define', name: 'nf', spec } as never)
  const draw = (database = DATABASE) => granted(a.reserve('u', 'nf', { database })) as unknown as Drawn
  const settle = (verb: string, { value, id }: Drawn, more = {}, by = a) =>
    granted(
      by.do({ op: `sequence.${verb}`, owner: 'u', name: 'nf', scope: SCOPE, value, id, ...more } as never),
    )
  const post = (table: Table, count = 1, database = DATABASE) =>
    Array.from({ length: count }, () => {
      const number = draw(database)
      table.add(`${number.row!.counter} ${number.value}`)
      settle('confirm', number)
      return number
    })
  const view = (database = DATABASE) => {
    const page = granted(world.query({ op: 'sequence.databases', namespace: 'erp', limit: 9, database }))
    return (page as unknown as ResultOf<'sequence.databases'>).databases[0]!
  }
  const missing = () => view().missing.map(({ from, to, inDoubt }) => `${from}..${to}${inDoubt ? '?' : ''}`)
  return { world, a, b, draw, settle, post, view, missing }
}

/** What every client does. `reads` is the table that answers its SELECTs. */
export function check(
  client: Client,
  table: Table,
  options: {
    start?: NonNullable<Start>
    timeline?: string
    reads?: Table
    onWait?: () => void
    database?: number
    address?: string
    catalog?: string
    readsOnly?: boolean
    ifDue?: boolean
    keepsMarks?: boolean
    sortKey?: (row: string) => string
  } = {},
) {
  const { timeline = '1', reads = table, onWait, keepsMarks, sortKey = (row) => row, ...fields } = options
  const ask = (more: object) =>
    granted(client.do({ op: 'sequence.checkTable', database: DATABASE, ...fields, ...more })) as Answer
  let answer = ask({})
  while (answer.task !== undefined) {
    const { task } = answer
    if (task.waitMs > 0) onWait?.()
    const mark = `${task.counter} ${task.mark}`
    if (!fields.readsOnly) table.add(mark)
    const counts = (reads.has(mark) || fields.readsOnly ? task.spans : []).map(
      ({ counter, from, to }) =>
        [...reads]
          .map(sortKey)
          .filter((row) => row >= sortKey(`${counter} ${from}`) && row <= sortKey(`${counter} ${to}`)).length,
    )
    answer = ask({ task, counts, timeline })
  }
  const prune = keepsMarks ? undefined : answer.prune
  for (const row of table)
    if (prune && row.startsWith(prune.counter) && row < `${prune.counter} ${prune.mark}`) table.delete(row)
  return answer.verdict
}
