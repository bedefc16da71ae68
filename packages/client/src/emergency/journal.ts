import {
  closeSync,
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
import type { SequenceSpec } from '../numbers/sequence.ts'

const SUFFIX = '.emergency'
const SETTLED = '.settled'
const CHUNK_SIZE = 1 << 20

/** A number that was issued without the cluster. */
export interface EmergencyNumber {
  readonly name: string
  readonly company: string
  readonly branch: string
  /** The period of the number, such as `2026`. It is present only if the sequence restarts in each period. */
  readonly period?: string
  readonly value: string
}

export type JournalEvent =
  | {
      readonly what: 'number' | 'rolledBack'
      readonly number: EmergencyNumber
      /** The namespace of the number's sequence. A stored journal may lack it. */
      readonly namespace?: string
      /** The definition of the sequence, in case the cluster does not have the sequence yet. */
      readonly spec?: SequenceSpec
    }
  | {
      /**
       * The event that this journal line records: a license or a lock was granted without the cluster, or such a
       * license was released (`returned`).
       */
      readonly what: 'license' | 'lock' | 'returned'
      /**
       * The name of the lock, or the requested license as text: a feature name, a product number, or a module such as
       * `{"module":7}`.
       */
      readonly wanted: string
      readonly user?: string | undefined
      /** The number of license units. Default: 1. */
      readonly units?: number
    }

export type JournalLine = { readonly at: string; readonly owner: string } & JournalEvent

/**
 * An append-only file that records the licenses that a process granted without the cluster, as one line of JSON each. A
 * stored journal can also have numbers and locks.
 */
export class Journal {
  readonly #folder: string
  /** The path of the journal file, including its folder. */
  readonly path: string
  #hasWritten = false

  /**
   * @param name the name of the journal file without its suffix. It must be unique among the processes of a machine.
   */
  constructor(folder: string, name: string) {
    this.#folder = folder
    this.path = join(folder, `${name.replace(/[^A-Za-z0-9._-]/g, '_')}${SUFFIX}`)
  }

  write(line: JournalLine): void {
    mkdirSync(this.#folder, { recursive: true })
    // Open the journal file for each line, and do not keep it open. A process that reports the journal to the cluster
    // renames the file, and lines appended to the renamed file would never be read.
    const file = openSync(this.path, 'a', 0o600)
    try {
      // Start with a line break if the file exists already, because an earlier process with the same process id may
      // have left an incomplete line.
      const before = !this.#hasWritten && fstatSync(file).size > 0 ? '\n' : ''
      writeSync(file, `${before}${JSON.stringify(line)}\n`)
      this.#hasWritten = true
    } finally {
      closeSync(file)
    }
  }
}

/**
 * Returns the paths of the emergency journals in the folder that are not yet reported to the cluster, including the
 * journals of processes that crashed.
 */
export function unsettledJournals(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
      .filter((name) => name.endsWith(SUFFIX))
      .map((name) => join(folder, name))
  } catch {
    return []
  }
}

/**
 * Marks an emergency journal as reported to the cluster by renaming it. The file is kept for people to read. A missing
 * file is no error, because another process may have renamed it first.
 */
export function markSettled(file: string, wallMs: number): void {
  try {
    renameSync(file, `${file}.${wallMs}${SETTLED}`)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
}

/**
 * Yields the valid lines of an emergency journal. It reads in chunks, so the file may have any size. Yields nothing if
 * the file is gone because another process has reported and renamed it.
 *
 * @throws any other error of the file system
 */
export function* readLines(path: string): Generator<JournalLine> {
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

function parse(text: string): JournalLine[] {
  try {
    const line = JSON.parse(text) as JournalLine | null
    return line !== null && isWhole(line) ? [line] : []
  } catch {
    // Skip a journal line that is not valid JSON. If a power failure cut the line off during the write, the application
    // never got its number.
    return []
  }
}

/**
 * Returns true if a parsed journal line has the fields that its kind needs. A corrupted byte can leave valid JSON, and
 * such a line must not prevent the other lines from being reported to the cluster.
 */
function isWhole(line: JournalLine): boolean {
  if (line.what === 'number' || line.what === 'rolledBack') {
    const { name, company, branch } = line.number ?? {}
    return [name, company, branch].every((part) => typeof part === 'string')
  }
  const hasWanted = typeof line.what === 'string' && 'wanted' in line && typeof line.wanted === 'string'
  return hasWanted && Number.isSafeInteger(line.units ?? 1)
}
