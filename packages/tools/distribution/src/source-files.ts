/** The project's own files. Git is not asked, because an exported tree has no history. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ignore from 'ignore'

/** Test data keeps the versions of earlier releases. Hidden folders belong to tools. */
const SKIPPED = ['testdata/', '.*/', 'node_modules']

/** The sorted paths below `home` that match the patterns. They are written as in .gitignore. */
export function sourceFiles(home: string, patterns: readonly string[]): string[] {
  const matcher = (rules: readonly string[] | string) => ignore({ ignorecase: false }).add(rules)
  const skipped = matcher(readFileSync(join(home, '.gitignore'), 'utf8')).add(SKIPPED)
  const wanted = matcher(patterns)
  const filesIn = (folder: string): string[] =>
    readdirSync(join(home, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`
      if (skipped.ignores(path)) return []
      if (entry.isDirectory()) return filesIn(path)
      return entry.isFile() && wanted.ignores(path) ? [path] : []
    })
  return filesIn('').sort()
}
