import { randomBytes } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { errorCode } from './errors.ts'

/**
 * The platform-specific rules for file names: how to make changes in a folder durable, and which errors are only
 * temporary. They keep these differences between platforms out of the other code.
 */
export interface NameRules {
  /** Syncs a folder, so that earlier creations, renames and deletions of files in it survive a power cut. */
  syncFolder(path: string): Promise<void>
  /**
   * The error codes of a rename or a deletion that are temporary and worth a retry, because they occur while another
   * program has the file open.
   */
  readonly passing: readonly string[]
}

/** The file name rules for Linux and other POSIX systems, where a folder is synced with fsync, like a file. */
export const posixNames: NameRules = {
  async syncFolder(path) {
    const folder = await fs.promises.open(path, 'r')
    try {
      await folder.sync()
    } finally {
      await folder.close()
    }
  },
  passing: [],
}

/**
 * The file name rules for Windows, which cannot sync a folder. NTFS writes all creations, renames and deletions of
 * files into one ordered journal, and a power cut loses only the end of that journal. Syncing a file makes all changes
 * before that file's creation durable. So `syncFolder` creates and syncs a temporary file in the folder.
 *
 * If the user may not create files in the folder, a power cut can lose the latest changes of names. No data is then
 * lost silently: the superblock file names the log segment and the ledger in use, and the node refuses to start if one
 * of them is missing.
 *
 * A virus scanner or a backup program may hold a file open for a moment. Renaming or deleting the file then fails with
 * one of the errors in `passing`.
 */
export const windowsNames: NameRules = {
  async syncFolder(path) {
    const name = join(path, `.sync-${randomBytes(6).toString('hex')}`)
    try {
      const file = await fs.promises.open(name, 'wx')
      try {
        await file.sync()
      } finally {
        await file.close()
        await fs.promises.rm(name, { force: true, maxRetries: 5 })
      }
    } catch (error) {
      if (!['EPERM', 'EACCES', 'EBUSY'].includes(errorCode(error) ?? '')) throw error
    }
  },
  passing: ['EBUSY', 'EPERM', 'EACCES', 'ENOTEMPTY'],
}

export const platformNames = process.platform === 'win32' ? windowsNames : posixNames
