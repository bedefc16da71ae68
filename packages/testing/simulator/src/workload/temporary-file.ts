import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

let directory: string | undefined

/** A file that the configuration of a node can name. Only its owner may read it; it is gone with the process. */
export function temporaryFile(name: string, text: string): string {
  if (directory === undefined) {
    const made = mkdtempSync(join(tmpdir(), 'tranca-simulator-'))
    process.on('exit', () => rmSync(made, { recursive: true, force: true }))
    directory = made
  }
  const file = join(directory, name)
  writeFileSync(file, text, { mode: 0o600 })
  return file
}
