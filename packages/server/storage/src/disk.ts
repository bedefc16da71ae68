import { dirname } from 'node:path'

/**
 * The interface for the file access of this package, so that a simulator can lose, tear, damage and refuse writes.
 * Paths are joined with `/`.
 *
 * The code assumes that a disk writes a sector of 512 bytes completely or not at all, and keeps all data that it has
 * reported as durable. If a crash interrupts a write of several sectors, any subset of these sectors may be on the
 * disk.
 */
export interface Disk {
  /**
   * Opens a file for writing. With `durable` (O_DSYNC), a resolved write survives a crash, provided that the write did
   * not grow the file. In all other cases, call `sync` to make a write durable. `create` creates the file if it is
   * missing, and `isPrivate` makes a new file accessible only to its owner.
   */
  open(path: string, options: { durable: boolean; create?: boolean; isPrivate?: boolean }): Promise<DiskFile>
  /**
   * Reads the whole file, or the given `part`. The result is shorter than `part.length` if the file ends earlier.
   * Throws NOT_FOUND if the file is missing.
   */
  read(path: string, part?: { position: number; length: number }): Promise<Buffer>
  /** Returns the sorted names of the files and folders in a folder. Throws NOT_FOUND if the folder is missing. */
  list(path: string): Promise<string[]>
  exists(path: string): Promise<boolean>
  size(path: string): Promise<number>
  rename(from: string, to: string): Promise<void>
  /**
   * Returns true if the folder must not be renamed, so that only its content can be replaced. This is the case for a
   * mount point, for a symbolic link, and for a folder to which the service account's permissions are tied (on
   * Windows).
   */
  isFixed(path: string): Promise<boolean>
  /** Deletes a file, or a folder with all its content. Does nothing if the path does not exist. */
  remove(path: string): Promise<void>
  /** Creates a folder and any missing parent folders. */
  makeDirectory(path: string): Promise<void>
  /** Takes all rights on a folder from everybody but its owner. A disk that has no users omits this method. */
  makePrivate?(path: string): Promise<void>
  /** Syncs a folder, so that earlier creations, renames and deletions of files in it survive a crash. */
  syncDirectory(path: string): Promise<void>
  /**
   * Creates or overwrites a file with `size` zero bytes. The content and the directory entry are durable when the
   * promise resolves.
   */
  preallocate(path: string, size: number): Promise<void>
  /** Returns the number of free bytes on the disk that holds `path`. */
  freeSpace(path: string): Promise<number>
}

export interface DiskFile {
  /**
   * Writes all of `data` at `position`, or rejects. Only one write may be in progress at a time. Set `mayBlock` if the
   * process has no other useful work; on a fast disk, the write may then block the event loop instead of using the
   * thread pool.
   */
  write(data: Uint8Array, position: number, mayBlock?: boolean): Promise<void>
  sync(): Promise<void>
  close(): Promise<void>
}

/**
 * Returns the parent folder of a path. It uses Node's `dirname` instead of splitting at `/`, because on Windows a path
 * given by a user may contain backslashes.
 */
export const parentOf = dirname
