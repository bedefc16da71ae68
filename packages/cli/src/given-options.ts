import type { Context } from './context.ts'
import { complaint } from './errors.ts'

/** Returns the flag of an option, such as `--center-ca` for `centerCa`. */
export const flagOf = (name: string): string =>
  `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`

/** Throws a usage error if one of the named options is given, because this form of the command cannot honor it. */
export function refuseGiven<Options extends object>(
  options: Options,
  names: readonly (keyof Options & string)[],
  why: 'onlyWith' | 'notWith',
  other: string,
): void {
  const given = names.find((name) => options[name] !== undefined)
  if (given !== undefined) throw complaint(why, { flag: flagOf(given), other })
}

/** Warns of given options that have no effect in this form of the command. Scripts that pass them keep working. */
export function warnGiven<Options extends object>(
  { out }: Context,
  options: Options,
  names: readonly (keyof Options & string)[],
  why: 'unusedWith' | 'unusedWithout',
  other: string,
): void {
  for (const name of names)
    if (options[name] !== undefined) out.warn(`say.${why}`, { flag: flagOf(name), other })
}
