import { createHash } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import { withoutCauses } from '@tranca/health/internal'
import { z } from 'zod'
import type { Io } from '../io.ts'
import type { Memory, Trouble } from './memory.ts'

const trouble = z.object({
  key: z.string(),
  severity: z.enum(['warn', 'bad']),
  text: z.string(),
  topic: z.custom<Trouble['topic']>((value) => typeof value === 'string').optional(),
  nature: z.enum(['outage', 'past']).optional().catch(undefined),
  partOf: z.object({ key: z.string(), isImplied: z.boolean() }).optional().catch(undefined),
  stopped: z
    .array(z.enum(['numbers', 'locks', 'licenses']))
    .optional()
    .catch(undefined),
})

const current = z.object({
  version: z.literal(2),
  serial: z.int(),
  seen: z.array(z.object({ key: z.string(), sinceMs: z.number() })),
  failures: z.array(
    z.object({
      kind: z.enum(['target', 'watcher', 'settings']),
      target: z.string(),
      address: z.string(),
      reason: z.string(),
    }),
  ),
  receipts: z.array(
    trouble.extend({
      target: z.string(),
      state: z.enum(['accepted', 'failed', 'closed']),
      stamp: z.number(),
      witness: z.int(),
    }),
  ),
})

/** Version 1 of the alarm job's state file. It has a list of troubles under the full address of each target. */
const version1 = z.record(
  z.string(),
  z.array(trouble.extend({ sinceMs: z.number(), isTold: z.boolean(), isOver: z.boolean() })),
)

/** Returns a short hash that replaces a name that may be secret, such as the URL of a webhook. */
export function idOf(name: string): string {
  return createHash('sha256').update(name).digest('hex').slice(0, 16)
}

export function textOf(memory: Memory): string {
  return JSON.stringify({ version: 2, ...memory })
}

/** Parses the alarm job's saved state. Returns undefined if it is unreadable, so its alarms are sent again. */
export function parseMemory(text: string): Memory | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return current.safeParse(value).data ?? fromVersion1(version1.parse(value))
  } catch {
    return undefined
  }
}

/**
 * In version 1, the key of a member's own problem is an English sentence, which no trouble has as its key today. Such an
 * entry is left out, so that the problem is announced again, and is not reported as solved.
 */
const KEY_IN_WORDS = /^(complaint|warning) \S+ [^#]/

function fromVersion1(targets: z.infer<typeof version1>): Memory {
  const all = Object.entries(targets).flatMap(([name, list]) =>
    list
      .filter(({ key }) => !KEY_IN_WORDS.test(key))
      .map((known) => ({ ...known, key: withoutCauses(known.key), target: idOf(name) })),
  )
  return {
    serial: 0,
    seen: all.filter(({ isOver }) => !isOver).map(({ key, sinceMs }) => ({ key, sinceMs })),
    failures: [],
    receipts: all
      .filter(({ isTold }) => isTold)
      .map(({ key, severity, target, text, topic }) => {
        return { key, severity, target, text, topic, state: 'accepted', stamp: 0, witness: 0 }
      }),
  }
}

/** Stores the alarm job's state in a file, or in a spare file below /run while the disk cannot be written. */
export class StateFile {
  readonly #file: string
  readonly #spare: string | undefined

  constructor(file: string, env: Io['env']) {
    const folder =
      env.RUNTIME_DIRECTORY || (process.getuid?.() === 0 ? '/run/tranca-alarm' : env.XDG_RUNTIME_DIR)
    this.#file = file
    this.#spare = folder ? join(folder, `${idOf(resolve(file))}.json`) : undefined
  }

  read(): Memory[] {
    return [this.#file, this.#spare].flatMap((file) => {
      try {
        return (file !== undefined && parseMemory(readFileSync(file, 'utf8'))) || []
      } catch {
        return []
      }
    })
  }

  /** Saves the job's state. `error` says why the main file was not written, even if the spare file was. */
  write(memory: Memory): { readonly isKept: boolean; readonly error: Error | undefined } {
    const spare = this.#spare
    const error = errorOf(() => writeWhole(this.#file, textOf(memory), 0o600))
    if (spare === undefined) return { isKept: error === undefined, error }
    if (error !== undefined)
      return { isKept: errorOf(() => writeWhole(spare, textOf(memory), 0o600)) === undefined, error }
    // A spare file that cannot be deleted does no harm, because the main file has a higher serial.
    errorOf(() => rmSync(spare, { force: true }))
    return { isKept: true, error }
  }
}

function errorOf(work: () => void): Error | undefined {
  try {
    work()
    return undefined
  } catch (error) {
    return error as Error
  }
}
