// Checks that the manual's list of health findings is complete and up to date. If a finding's message has no advice,
// add a remedy for it to findings-page/additions.ts.
import { readdirSync, readFileSync } from 'node:fs'
import { reports } from '@tranca/node/texts'
import t from 'tap'
import { catalogs } from '../src/texts/index.ts'
import { cures, meanings } from './findings-page/additions.ts'
import { PARTS, problems } from './findings-page/other-codes.ts'
import { findingPages, sections } from './findings-page/pages.ts'
import { topics } from './findings-page/topics.ts'

const entries = sections.flatMap(({ entries }) => entries)

t.test('both pages are up to date', async (t) => {
  for (const { path, text } of findingPages)
    t.ok(readFileSync(path, 'utf8') === text, `${path} (to write it: npm run generate)`)
})

t.test('each code has one entry, and each addition belongs to an entry', async (t) => {
  t.strictSame(topics.flatMap(({ codes }) => Object.keys(codes)).sort(), Object.keys(catalogs.en).sort())
  const messages = Object.keys(reports.texts).filter((code) => !PARTS.test(code))
  t.strictSame(Object.keys(problems).sort(), messages.sort())
  const strays = Object.keys({ ...cures, ...meanings }).filter(
    (key) => !entries.some(({ heading }) => heading === key),
  )
  t.strictSame(strays, [])
})

t.test('each entry has its own anchor, a meaning and a cure, without a placeholder', async (t) => {
  for (const { path, text } of findingPages) {
    const headings = text.toLowerCase().match(/(?<=^#+ ).*/gm)!
    t.equal(new Set(headings).size, headings.length, path)
    const written = text.split(/^(?=##)/m).filter((part) => part.startsWith('### '))
    t.equal(written.length, entries.length)
    const isWhole = (entry: string) => /^### .+\n\n.{9,}\n\n(.+\n\n)?\*\*.+:\*\* .{9,}\n+$/.test(entry)
    t.strictSame(
      written.filter((entry) => !isWhole(entry) || /[{}<]/.test(entry)),
      [],
    )
  }
})

t.test('an entry has each severity that a rule gives to its code by name', async (t) => {
  const folder = new URL('../../src/rules/', import.meta.url)
  const source = readdirSync(folder).map((file) => readFileSync(new URL(file, folder), 'utf8'))
  const calls = [...source.join().matchAll(/\b(ok|info|warn|bad|outage)\)?\('(\w+)'/g)]
  t.ok(calls.length > 150, `${calls.length} calls`)
  const wrong = calls.filter(([, severity, code]) => {
    const { severities } = entries.find(({ heading }) => heading === code) ?? {}
    return !severities?.includes(severity!.replace('outage', 'bad'))
  })
  t.strictSame(
    wrong.map(([call]) => call),
    [],
  )
})
