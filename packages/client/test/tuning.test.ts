// The libraries for Python, Java and .NET get their shared times and limits from tuning.ts and from the protocol.
import { readFileSync, writeFileSync } from 'node:fs'
import { limits } from '@tranca/protocol'
import t from 'tap'
import { tuning } from '../src/database/tuning.ts'

const ofProtocol = [
  'committedMax',
  'numbersPerRequestMax',
  'pageMax',
  'sequenceCountMax',
  'withinMax',
] as const
const values = [...Object.entries(tuning), ...ofProtocol.map((name) => [name, limits[name]] as const)]
/** These times go to the cluster or the database. The others are waits, and take the unit of the language's clock. */
const inMs = ['drawTtlMs', 'drawTtlEachMs', 'rowRetentionMs']

const HEAD =
  'Made from packages/client/src/database/tuning.ts and the limits of the protocol, which explain each value'
const upper = (name: string) => name.replace(/[A-Z]/g, '_$&').toUpperCase()
const isWait = (name: string) => name.endsWith('Ms') && !inMs.includes(name)

const files = {
  'client-python/tranca/_tuning.py': [
    `"""${HEAD}:\ndo not edit."""\n`,
    ...values.map(([name, value]) =>
      isWait(name)
        ? `${upper(name).replace(/MS$/, 'S')} = ${`${value / 1000}`.replace(/^\d+$/, '$&.0')}`
        : `${upper(name)} = ${value}`,
    ),
  ],
  'client-java/src/main/java/tranca/Tuning.java': [
    `// ${HEAD}:\n// do not edit.\npackage tranca;\n\nfinal class Tuning {`,
    ...values.map(([name, value]) => {
      if (isWait(name)) return `  static final long ${upper(name).replace(/MS$/, 'NS')} = ${value}_000_000L;`
      return name.endsWith('Ms')
        ? `  static final long ${upper(name)} = ${value}L;`
        : `  static final int ${upper(name)} = ${value};`
    }),
    '\n  private Tuning() {}\n}',
  ],
  'client-dotnet/src/Tuning.cs': [
    `// ${HEAD}:\n// do not edit.\nnamespace Tranca\n{\n    internal static class Tuning\n    {`,
    ...values.map(
      ([name, value]) =>
        `        internal const ${value < 2 ** 31 ? 'int' : 'long'} ${name[0]!.toUpperCase()}${name.slice(1)} = ${value};`,
    ),
    '    }\n}',
  ],
}

for (const [path, lines] of Object.entries(files)) {
  const file = new URL(`../../../${path}`, import.meta.url)
  const text = `${lines.join('\n')}\n`
  if (process.env.TRANCA_UPDATE) writeFileSync(file, text)
  t.equal(readFileSync(file, 'utf8'), text, `${path} is current: npm run generate`)
}
