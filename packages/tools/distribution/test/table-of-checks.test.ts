// Needs: time
// The table of checks leaves nothing out. `TRANCA_UPDATE=1` writes its copy in docs/testing.md anew.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArguments } from '@tranca/testbed/arguments'
import { checkChoice, readOptions } from '@tranca/testbed/drill-options'
import { allDrills } from '@tranca/testbed/drills'
import { scenarios } from '@tranca/testbed/scenarios/index'
import t from 'tap'

interface Check {
  readonly name: string
  readonly short?: string
  readonly full?: string
  readonly long?: string
  readonly releaseOnly?: boolean
  readonly seconds?: number
  readonly alone?: boolean
  readonly area: readonly string[]
  readonly plays?: readonly string[]
}

const checkout = new URL('../../../../../', import.meta.url)
const load = (script: string) => import(new URL(`scripts/${script}.mjs`, checkout).href)
const checks: readonly Check[] = (await load('checks/table')).checks
const drills = await allDrills()

const fullOf = ({ full, short }: Check): string => full ?? short!

/** The scenarios, drills and acts of a command. A short form does not count. @throws UsageError */
function playedBy(command: string): string[] {
  const args = /run -s drill -- (.*)/.exec(command)?.[1]?.match(/"[^"]*"|\S+/g)
  if (!args) return []
  const drill = drills.find(({ name }) => name === args[0])
  if (drill === undefined) return parseArguments(args).scenarios.map(({ name }) => name)
  const acts = Object.keys(drill.names?.choices ?? {})
  const { values, names } = readOptions(args.slice(1), drill.options, acts.length > 0)
  for (const name of names) checkChoice(drill.name, name, acts)
  if (values.short) return []
  return [drill.name, ...(names.length > 0 ? names : acts).map((act) => `${drill.name} ${act}`)]
}

function missingIn(rows: readonly Check[]): string[] {
  const played = rows.flatMap((row) => row.plays ?? playedBy(row.long ?? fullOf(row)))
  const acts = drills.flatMap(({ name, names }) =>
    Object.keys(names?.choices ?? {}).map((act) => `${name} ${act}`),
  )
  const all = [...scenarios, ...drills].map(({ name }) => name).concat(acts)
  return all.filter((name) => !played.includes(name))
}

t.test('every drill and every act is in a row of scripts/checks/table.mjs', async (t) => {
  t.strictSame(missingIn(checks), [])
  const without = (row: string) => missingIn(checks.filter(({ name }) => name !== row))
  t.strictSame(without('sites'), ['sites'])
  t.strictSame(without('upgrade-drill'), ['upgrade'])
  t.ok(without('production-year').includes('production lose-all'))
})

t.test('a check that CI does not run in full has an area, and its paths exist', async (t) => {
  for (const { name, area, releaseOnly, short, full } of checks) {
    t.equal(area.length > 0, Boolean(releaseOnly || (short && full)), name)
    t.strictSame(
      area.filter((path) => !existsSync(new URL(path, checkout))),
      [],
      name,
    )
  }
})

t.test('every lane has a row in CI, and a release leaves out no file', async (t) => {
  for (const lane of Object.keys((await load('lanes')).lanes)) {
    const command = lane === 'quick' ? /^\.ci\/unprepared$/ : new RegExp(`test:${lane}( -- --jobs \\d)?$`)
    t.ok(
      checks.some((check) => !check.releaseOnly && command.test(fullOf(check))),
      lane,
    )
  }
})

t.test('each row has its own name, and its scripts, drills and test files exist', async (t) => {
  t.equal(new Set(checks.map(({ name }) => name)).size, checks.length)
  const { scripts } = JSON.parse(readFileSync(new URL('package.json', checkout), 'utf8'))
  const files: { name: string; lane: string }[] = (await load('test-files')).testFiles()
  for (const command of checks.flatMap(({ short, full, long }) =>
    [short ?? [], full ?? [], long ?? []].flat(),
  )) {
    t.doesNotThrow(() => playedBy(command), command)
    for (const [, script] of command.matchAll(/npm run -s (\S+)/g)) t.ok(scripts[script!], command)
    const [, lane, names] = /test:(\w+) .*--except (\S+)/.exec(command) ?? []
    for (const name of names?.split(',') ?? [])
      t.equal(files.find((file) => file.name === name)?.lane, lane, name)
  }
})

t.test('docs/testing.md has the table: npm run generate', async (t) => {
  const shown = (command?: string) => (command ? `\`${command.replaceAll('run -s', 'run')}\`` : '')
  const rows = checks.map((check) => {
    const { name, short, full, long, releaseOnly, seconds = '', alone } = check
    const form = releaseOnly ? 'no' : short && full ? 'short' : 'full'
    return `| \`${name}\` | ${form} | ${seconds} | ${alone ? 'yes' : ''} | ${shown(fullOf(check))} | ${shown(long)} |`
  })
  const titles = '| check | in CI | seconds | alone | full form, for a release | long form |'
  const table = [titles, '|---|---|---:|---|---|---|', ...rows].join('\n')
  const page = new URL('docs/testing.md', checkout)
  const place = /(?<=<!-- made from scripts\/checks\/table.mjs -->\n\n).*?(?=\n\n<!-- end -->)/s
  if (process.env.TRANCA_UPDATE)
    writeFileSync(
      page,
      readFileSync(page, 'utf8').replace(place, () => table),
    )
  t.equal(place.exec(readFileSync(page, 'utf8'))?.[0], table)
})
