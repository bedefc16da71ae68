import { chmodSync, chownSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { writeNewFile } from '@tranca/tool/internal/secret-file'
import type { CertifiedKey } from './authority.ts'

/** Where `tranca cert` keeps what belongs to one cluster. The authority's key lies apart, to be taken away. */
export function certificateFiles(directory: string) {
  const pair = (folder: string, name: string) => ({
    cert: join(directory, folder, `${name}.crt`),
    key: join(directory, folder, `${name}.key`),
  })
  return {
    authority: { cert: join(directory, 'ca.crt'), key: join(directory, 'offline', 'ca.key') },
    /** In place of `authority.key` where members keep the authority: only root can read it. */
    kept: join(directory, 'authority.json'),
    /** The private key with which this machine receives a new authority. */
    exchange: join(directory, 'exchange.key'),
    member: (name: string) => pair('members', name),
    client: (name: string) => pair('clients', name),
  }
}

/** The certificates in the folder of a member's configuration, such as /etc/tranca. */
export function memberFiles(directory: string) {
  const pair = (name: string) => ({
    cert: join(directory, `${name}.crt`),
    key: join(directory, `${name}.key`),
  })
  return {
    /** The authorities that the member accepts. */
    ca: join(directory, 'ca.crt'),
    node: pair('node'),
    admin: pair('admin'),
    /** What the renewal on this machine says to the other members. The node reads it, and it holds no secret. */
    notice: join(directory, 'renewal.json'),
    /** The folder for `certificateFiles`. */
    certs: join(directory, 'certs'),
  }
}

export interface FilePair {
  readonly cert: string
  readonly key: string
}

/** Both or, when the disk is full, none: an old certificate is of no use with a new key. */
export function writePair(files: FilePair, pair: CertifiedKey): void {
  writeAll([
    { file: files.key, text: pair.key, mode: 0o600 },
    { file: files.cert, text: pair.cert, mode: 0o644 },
  ])
}

/**
 * Under another name first, so that whoever reads the file finds the old or the new one, whole: also when the disk is
 * full, or the power fails.
 */
export function writeWhole(file: string, text: string, mode: number, owner?: Owner): void {
  writeAll([{ file, text, mode }], owner)
}

interface Owner {
  readonly uid: number
  readonly gid: number
}

function writeAll(
  files: readonly { readonly file: string; readonly text: string; readonly mode: number }[],
  owner?: Owner,
): void {
  const freshOf = (file: string) => `${file}.${process.pid}.new`
  try {
    for (const { file, mode, text } of files) {
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
      const fresh = freshOf(file)
      // In a container, the process that a power cut ended had the same number.
      rmSync(fresh, { force: true })
      writeNewFile(fresh, text, mode)
      // Whatever the process's mask is.
      chmodSync(fresh, mode)
      if (owner !== undefined) chownSync(fresh, owner.uid, owner.gid)
    }
    for (const { file } of files) renameSync(freshOf(file), file)
  } catch (error) {
    for (const { file } of files) rmSync(freshOf(file), { force: true })
    throw error
  }
}
