import { FileError } from '@tranca/tool/saved-file'
import type { Config } from './schema.ts'

/** The top-level configuration fields whose changes a running member applies on a reload, without a restart. */
const live: ReadonlySet<string> = new Set(['access', 'foundedFile', 'log'])

/**
 * Returns the members that a new configuration adds, and for which this member needs no restart. A running member takes
 * their addresses from the cluster. Only a second network path comes from the configuration alone.
 */
export function addedMembers(now: Config, next: Config): Config['members'] {
  return next.members.filter(
    ({ id, paths }) => paths.length === 1 && now.members.every((one) => one.id !== id),
  )
}

/** Returns the top-level configuration fields that have changed and take effect only after a restart. */
export function fieldsForRestart(now: Config, read: Config): string[] {
  const added = addedMembers(now, read)
  const next = { ...read, members: read.members.filter((member) => !added.includes(member)) }
  const fields = new Set([...Object.keys(now), ...Object.keys(next)])
  // Of the section `backup`, a reload applies only the command and its time limit.
  const textOf = (
    { backup: { command: _, commandMinutes: __, ...backup }, ...rest }: Config,
    field: string,
  ) => JSON.stringify({ ...rest, backup }[field as keyof Config])
  return [...fields].filter((field) => !live.has(field) && textOf(now, field) !== textOf(next, field))
}

const MISTAKE_LENGTH_MAX = 250

/**
 * Describes the first error of a rejected configuration, for health reports and alarms. For an invalid value, only the
 * file, line and field are named, because the value may be a misplaced secret. A message about conflicting valid fields
 * contains no secret, so its text is used.
 */
export function mistakeOf({ cause, message }: Error): string {
  if (!(cause instanceof FileError)) return message.slice(0, MISTAKE_LENGTH_MAX)
  const { field = '', line } = cause.problems[0] ?? {}
  const place = line === undefined ? cause.file : `${cause.file}:${line}`
  // Cut the field name at the first separator. If the space after a colon is missing, YAML reads the value, which may
  // be a secret, as part of the field name.
  const name = field.replace(/[:=\s\p{Cc}].*/su, '')
  return name === '' ? place : `${place}: ${name}`
}
