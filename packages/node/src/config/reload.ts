import { FileError } from '@tranca/tool/saved-file'
import type { Config } from './schema.ts'

/** What a running node takes over from a configuration that was read again. */
const live: ReadonlySet<string> = new Set(['access', 'log'])

/** Fields that differ and count only from the next start on. */
export function fieldsForRestart(now: Config, next: Config): string[] {
  const fields = new Set([...Object.keys(now), ...Object.keys(next)])
  const textOf = (config: Config, field: string) => JSON.stringify(config[field as keyof Config])
  return [...fields].filter((field) => !live.has(field) && textOf(now, field) !== textOf(next, field))
}

const MISTAKE_LENGTH_MAX = 250

/**
 * The first mistake of a refused configuration, for health and alarms. A wrong value may be a misplaced secret, so only
 * its place is named. Contradictions between valid fields quote no secret.
 */
export function mistakeOf({ cause, message }: Error): string {
  if (!(cause instanceof FileError)) return message.slice(0, MISTAKE_LENGTH_MAX)
  const { field = '', line } = cause.problems[0] ?? {}
  const place = line === undefined ? cause.file : `${cause.file}:${line}`
  // Without a space after its colon, a value becomes part of the field's name.
  const name = field.replace(/[:=\s\p{Cc}].*/su, '')
  return name === '' ? place : `${place}: ${name}`
}
