import { chmodSync, chownSync, renameSync, rmSync } from 'node:fs'
import { writeNewFile } from './secret-file.ts'

export interface Replacement {
  readonly file: string
  readonly text: string
  readonly mode: number
}

export interface ReplaceOptions {
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined
  /** False does not wait for the disk, so a power cut may leave the file empty. */
  readonly flush?: boolean
}

/**
 * Writes a draft of each file, and then renames the drafts. So a reader finds the whole old file or the whole new one,
 * and a full disk changes none of the files. A killed process may leave a draft, named `FILE.PID.new`.
 */
export function replaceFiles(
  files: readonly Replacement[],
  { owner, flush = true }: ReplaceOptions = {},
): void {
  const draftOf = (file: string) => `${file}.${process.pid}.new`
  try {
    for (const { file, text, mode } of files) {
      const draft = draftOf(file)
      // In a container, a process that left a draft may have had the same id.
      rmSync(draft, { force: true })
      writeNewFile(draft, text, mode, { flush })
      // The umask may have removed bits of the mode.
      chmodSync(draft, mode)
      if (owner !== undefined) chownSync(draft, owner.uid, owner.gid)
    }
    for (const { file } of files) renameSync(draftOf(file), file)
  } catch (error) {
    for (const { file } of files) rmSync(draftOf(file), { force: true })
    throw error
  }
}
