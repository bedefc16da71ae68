import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { dialects } from '@tranca/client/internal'

// Makes the end of tranca.tlpp of the dialects of @tranca/client: `npm run contract -w @tranca/client-advpl`.

const path = fileURLToPath(new URL('../../src/tranca.tlpp', import.meta.url))
const title =
  '//--- Made from packages/client/src/database/dialects.ts, which explains each statement: do not edit\n'

/** DBAccess begins and ends a transaction, and gives neither rows nor a count of an INSERT. This client draws one number at a time. */
const unused = [
  'begin',
  'readAutocommit',
  'autocommitOff',
  'autocommitOn',
  'mark',
  'verify',
  'warnings',
  'rollbackToMark',
  'useAndPlace',
  'keepsRow',
  'epoch',
  'returningEpoch',
  'isPlain',
  'recovered',
  'useMany',
  'listRows',
  'deleteRows',
  'keyValues',
  'keySeparator',
  'uniqueKeys',
  'largest',
]

/** AdvPL has no escape for a quote. */
const quoted = (text: string): string => `"${text.replaceAll('"', '" + Chr(34) + "')}"`

/** The source with the dialects of today. The generic one is left out: under DBAccess it would read dirty. */
export function withDialects(source: string): string {
  const literal = (sql: string | readonly string[]): string =>
    typeof sql === 'string'
      ? (sql.match(/.{1,100}(?: |$)/g) ?? ['']).map(quoted).join(' + ;\n        ')
      : `{${sql.map(literal).join(', ;\n        ')}}`
  const before = new Map<string, string>()
  const lines = dialects
    .filter(({ detect }) => detect !== '')
    .flatMap((dialect) => {
      const changed = Object.entries(dialect)
        .map(([key, sql]) => [key, literal(sql)] as const)
        .filter(([key, sql]) => !unused.includes(key) && before.get(key) !== sql)
      for (const [key, sql] of changed) before.set(key, sql)
      return [
        ...changed.map(([key, sql]) => `    oSql["${key}"] := ${sql}`),
        '    If cName == oSql["name"]',
        '        Return oSql',
        '    EndIf',
      ]
    })
  return [
    source.split(title)[0] + title,
    '// Each dialect has what differs from the one before.',
    'Static Function TrStatements(cName)',
    '    Local oSql := JsonObject():New()',
    ...lines,
    'Return Nil\n',
  ].join('\n')
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  writeFileSync(path, withDialects(readFileSync(path, 'latin1')), 'latin1')
}
