import { deepStrictEqual, doesNotMatch, match, strictEqual } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { output } from '../../src/command.ts'
import { setVersion, strayVersions, versionOf } from '../../src/version.ts'
import { installPages } from './pages.ts'

/** In a clone, a new version reaches every package and the docs, and makes no commit or tag. */
export function tryNewVersion(repository: string, clone: string): void {
  output('git', ['clone', '--quiet', '--shared', repository, clone])
  const history = () => output('git', ['show-ref', '--head'], clone)
  const [before, commits] = [versionOf(clone), history()]
  setVersion(clone, '99.8.7')
  strictEqual(versionOf(clone), '99.8.7')
  deepStrictEqual(strayVersions(clone), [])
  strictEqual(history(), commits)
  const read = (file: string) => readFileSync(join(clone, file), 'utf8')
  match(read('packages/cli/package.json'), /"@tranca\/client": "99\.8\.7"/)
  for (const page of installPages)
    doesNotMatch(read(page), new RegExp(`(?<!\\d)${before.replaceAll('.', '\\.')}(?!\\.?\\d)`))
}
