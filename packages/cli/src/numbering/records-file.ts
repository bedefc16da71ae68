import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { open, rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { CliError } from '../errors.ts'

export const RECORDS_FORMAT = 'tranca removal 1'

const PARTS_MAX = 1_000

/**
 * Returns an unused path for a removal's records. A continued removal gets `FILE.2`, `FILE.3` and so on, because the
 * first file has the only records of what is already gone.
 */
export function freeRecordsPath(file: string, isContinued: boolean): string {
  for (let part = 1; part <= (isContinued ? PARTS_MAX : 1); part += 1) {
    const path = part === 1 ? file : `${file}.${part}`
    if (!existsSync(path)) return path
  }
  throw new CliError('FILE_EXISTS', `${file} exists`, { file })
}

/** Writes a new file, flushes it, and returns its SHA-256. It starts reading `texts` only after the file is open. */
export async function writeRecords(path: string, texts: AsyncIterable<string>): Promise<string> {
  const hash = createHash('sha256')
  // Write under a temporary name, so that a killed run leaves no incomplete file that looks like the records.
  const partial = `${path}.partial`
  const file = await open(partial, 'w')
  try {
    for await (const text of texts) {
      hash.update(text)
      await file.appendFile(text)
    }
    await file.sync()
  } catch (error) {
    await file.close()
    await rm(partial, { force: true })
    throw error
  }
  await file.close()
  if (existsSync(path)) throw new CliError('FILE_EXISTS', `${path} exists`, { file: path })
  await rename(partial, path)
  // Flush the folder too, except on Windows, which cannot open one.
  if (process.platform !== 'win32') {
    const folder = await open(dirname(path), 'r')
    await folder.sync().finally(() => folder.close())
  }
  return hash.digest('hex')
}
