import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { releases } from '../src/releases.ts'
import { home } from './repository.ts'

const read = (path: string) => readFileSync(join(home, path), 'utf8')

await t.test('a release is in the table before the changelog gets a newer section', async (t) => {
  const [, ...earlier] = read('CHANGELOG.md').matchAll(/^## (?:Commit )?(\S+)/gm)
  const known = releases.map(({ commit, version = commit }) => version)
  t.ok(earlier.length > 0)
  t.strictSame(
    earlier.map(([, name]) => name!).filter((name) => !known.includes(name)),
    [],
    'add it to packages/shared/tool/src/releases.ts, and run node scripts/releases/record.mjs COMMIT',
  )
})

await t.test('the pages about upgrades have each release that needs a pause, with its level', async (t) => {
  for (const page of ['docs/upgrading.md', 'docs/pt-BR/atualizacao.md']) {
    const rows = read(page)
      .split('\n')
      .map((line) => line.split(' | '))
    for (const { commit, version = `commit ${commit}`, level } of releases.filter((one) => one.level < 9)) {
      const [, shownLevel] = rows.find(([name]) => name!.startsWith(`| ${version}`)) ?? []
      // The first release shows no level.
      t.equal(shownLevel === undefined ? undefined : Number(shownLevel) || 1, level, `${page}: ${version}`)
    }
  }
})
