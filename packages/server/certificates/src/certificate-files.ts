import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Replacement, type ReplaceOptions, replaceFiles } from '@tranca/tool/internal/replace-files'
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

/** Writes both files, or neither if the disk is full, because an old certificate is of no use with a new key. */
export function writePair(files: FilePair, pair: CertifiedKey): void {
  writeAll([
    { file: files.key, text: pair.key, mode: 0o600 },
    { file: files.cert, text: pair.cert, mode: 0o644 },
  ])
}

/** Writes a file so that a reader finds the whole old one or the whole new one, also after a power cut. */
export function writeWhole(file: string, text: string, mode: number, owner?: ReplaceOptions['owner']): void {
  writeAll([{ file, text, mode }], { owner })
}

function writeAll(files: readonly Replacement[], options?: ReplaceOptions): void {
  for (const { file } of files) mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
  replaceFiles(files, options)
}
