import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { zipSync } from 'fflate'

/** Packs a folder, itself included. Names are sorted and all times are the same, so the same files give the same archive. */
export function zip(parent: string, folder: string, epoch: number): Buffer {
  const names = readdirSync(join(parent, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(parent.length + 1))
    .sort()
  const files = Object.fromEntries(names.map((name) => [name, readFileSync(join(parent, name))]))
  // A zip file stores local time. A time without its zone gives the same bytes in every time zone.
  const mtime = new Date(epoch * 1000).toISOString().replace('Z', '')
  return Buffer.from(zipSync(files, { mtime }))
}
