import {
  closeSync,
  fdatasyncSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { StringDecoder } from 'node:string_decoder'
import type { SequenceSpec } from '../sequence.ts'

const SUFFIX = '.emergency'
const SETTLED = '.settled'
const CHUNK_SIZE = 1 << 20

/** A number that was issued without the cluster. */
export interface EmergencyNumber {
  readonly name: string
  readonly company: string
  readonly branch: string
  /** Only of a sequence that begins again each period, such as `2026`. */
  readonly period?: string
  readonly value: string
}

export type Given =
  | {
      readonly what: 'number' | 'rolledBack'
      readonly number: EmergencyNumber
      /** Older journals have none. */
      readonly namespace?: string
      /** For a sequence that the cluster does not know yet. */
      readonly spec?: SequenceSpec
    }
  | {
      /** `returned`: a license that was given without the cluster. */
      readonly what: 'license' | 'lock' | 'returned'
      /** A feature, the number of a product, or `{"module":7}`. */
      readonly wanted: string
      readonly user?: string | undefined
      /** Default: 1. */
      readonly units?: number
    }

export type Line = { readonly at: string; readonly owner: string } & Given

/** What was given out without the cluster, one line of JSON each. A number is on the disk before anybody gets it. */
export class Journal {
  readonly #folder: string
  /** With its folder. */
  readonly path: string
  #hasWritten = false

  /** @param name differs between the processes of a machine */
  constructor(folder: string, name: string) {
    this.#folder = folder
    this.path = join(folder, `${name.replace(/[^A-Za-z0-9._-]/g, '_')}${SUFFIX}`)
  }

  write(line: Line): void {
    mkdirSync(this.#folder, { recursive: true })
    // It is not kept open. Whoever settles a journal renames it, and nobody would read there what comes later.
    const file = openSync(this.path, 'a', 0o600)
    try {
      // An earlier process with the same number may have left half a line.
      const before = !this.#hasWritten && fstatSync(file).size > 0 ? '\n' : ''
      writeSync(file, `${before}${JSON.stringify(line)}\n`)
      this.#hasWritten = true
      if (line.what === 'number') fdatasyncSync(file)
    } finally {
      closeSync(file)
    }
  }
}

/** Journals that nobody has settled, also of processes that crashed. */
export function unsettledJournals(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
      .filter((name) => name.endsWith(SUFFIX))
      .map((name) => join(folder, name))
  } catch {
    return []
  }
}

/** It stays for people, under another name. Another process may have been quicker. */
export function markSettled(file: string, wallMs: number): void {
  try {
    renameSync(file, `${file}.${wallMs}${SETTLED}`)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
}

/**
 * The lines of a journal of any size. One that another process has settled meanwhile has none.
 *
 * @throws what the file system says
 */
export function* readLines(path: string): Generator<Line> {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return
    throw error
  }
  try {
    const chunk = Buffer.allocUnsafe(CHUNK_SIZE)
    const decoder = new StringDecoder()
    let rest = ''
    for (let size = readSync(file, chunk); size > 0; size = readSync(file, chunk)) {
      const texts = (rest + decoder.write(chunk.subarray(0, size))).split('\n')
      rest = texts.pop()!.slice(0, CHUNK_SIZE)
      yield* texts.flatMap(parse)
    }
    yield* parse(rest)
  } finally {
    closeSync(file)
  }
}

function parse(text: string): Line[] {
  try {
    const line = JSON.parse(text) as Line | null
    return line !== null && isWhole(line) ? [line] : []
  } catch {
    // A line that a power cut has cut off was given to nobody.
    return []
  }
}

/** A changed byte can leave valid JSON. Such a line must not stop the settlement of all others. */
function isWhole(line: Line): boolean {
  if (line.what === 'number' || line.what === 'rolledBack') {
    const { name, company, branch } = line.number ?? {}
    return [name, company, branch].every((part) => typeof part === 'string')
  }
  const hasWanted = typeof line.what === 'string' && 'wanted' in line && typeof line.wanted === 'string'
  return hasWanted && Number.isSafeInteger(line.units ?? 1)
}
