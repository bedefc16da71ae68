import { randomInt } from 'node:crypto'
import { type Dialect, dialects } from '@tranca/client/internal'
import { whenIdle } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { QueryTool } from '../numbering/query-tool.ts'
import { readerIn } from '../numbering/reader.ts'

interface Options {
  readonly from?: string
  readonly namespace?: string
}

const PARTS = ['server', 'catalog', 'schema'] as const
const INSERT = 'INSERT INTO tranca_numbers (counter, serial_no, reservation, aborted, reserved_ms)'
const rowsNamed = (name: string) => `FROM tranca_numbers WHERE counter = '#${name}'`

/** Adds `sequence copy`, which moves a copy of a production database to a separate namespace for tests. */
export function addCopy(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'copy',
      help: 'help.sequence.copy',
      options: [['--from <namespace>', 'option.copyFrom']],
      shared: 'namespace',
      examples: [
        'tranca sequence copy --from production -n staging -- psql -X stag',
        'tranca sequence copy --from production -n staging -- mariadb stag',
        'tranca sequence copy --from production -n tests -- sqlite3 copy.db',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    (context, options: Options) => copy(context, options, kit.afterDashes),
  ).usage('[options] -- <tool> [arguments...]')
}

async function copy(context: Context, { from, namespace }: Options, words: readonly string[]): Promise<void> {
  const { out, texts, timeoutMs: deadlineMs } = context
  // `--namespace` is required, because its default is the production namespace.
  if (from === undefined || namespace === undefined || words.length === 0)
    throw usage(texts.get('copy.incomplete'))
  const tool = new QueryTool(context, words)
  if (tool.selectNumber('0') === undefined) throw tool.failure()
  const dialect = dialects.find(({ detect }) => detect === '' || tool.selectNumber(detect) === 1)!
  const isElsewhere = countOtherPlaces(tool, dialect) > 0
  const isMarked = (tool.selectNumber(`SELECT COUNT(*) ${rowsNamed('copy')}`) ?? 0) > 0
  if (!isElsewhere && !isMarked)
    throw usage(texts.get('copy.isOriginal', { sql: `${INSERT} VALUES ('#copy', '#', 0, 0, 0)` }))

  // A test database keeps its id unless it was copied anew, so that the programs that use it keep working.
  const ownId = `SELECT MAX(reservation) ${rowsNamed('database')} AND reservation IN (SELECT reservation ${rowsNamed('copy')})`
  const known = isElsewhere ? undefined : tool.selectNumber(ownId)
  const database = known ?? randomInt(1, 2 ** 40)
  // Ask the cluster first, so that a wrong namespace is refused before the database is changed.
  const result = await context.withSession((session) =>
    session.request({ op: 'sequence.copy', from, database }, { deadlineMs }),
  )
  if (known === undefined) {
    tool.run(statementsFor(dialect, database))
    if (tool.selectNumber(ownId) !== database || countOtherPlaces(tool, dialect) > 0) throw tool.failure()
  }
  await context.withAdmin((admin) => whenIdle(readerIn(admin, namespace)))
  out.data({ namespace, from, database, ...result }, () =>
    out.say('copy.done', { namespace: printable(namespace), from: printable(from), ...result }),
  )
}

/**
 * Compares the server, catalog and schema of the table `tranca_numbers` with those that are recorded in it, and returns
 * how many differ. A difference shows that the database is a copy.
 */
function countOtherPlaces(tool: QueryTool, { name, place }: Dialect): number {
  // MariaDB and MySQL refuse to compare texts of different collations.
  const plain = (text: string) =>
    /^(mariadb|mysql)/.test(name) ? `HEX(CONVERT(${text} USING utf8mb4))` : text
  const isOther = (part: string) =>
    `CASE WHEN here.place_${part} <> '-' AND EXISTS (SELECT 1 ${rowsNamed(part)}) AND NOT EXISTS ` +
    `(SELECT 1 ${rowsNamed(part)} AND (serial_no = '*' OR ${plain('serial_no')} = ${plain(`here.place_${part}`)})) THEN 1 ELSE 0 END`
  const count = tool.selectNumber(`SELECT ${PARTS.map(isOther).join(' + ')} FROM (${place}) here`)
  if (count === undefined) throw tool.failure()
  return count
}

/** Returns the SQL that gives a copied database a new id and records its new location, in one transaction. */
function statementsFor({ begin, insertId, insertPlace }: Dialect, database: number): string[] {
  const rows = ['database', 'copy', ...PARTS].map((name) => `'#${name}'`).join(', ')
  return [
    ...(begin === '' ? [] : [begin]),
    `DELETE FROM tranca_numbers WHERE counter IN (${rows}) OR counter LIKE '#mark%'`,
    insertId.replace(':database', String(database)),
    `${INSERT} VALUES ('#copy', '#', ${database}, 0, 0)`,
    ...insertPlace,
    'COMMIT',
  ]
}
