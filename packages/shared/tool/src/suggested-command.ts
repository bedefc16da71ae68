// Quotes the arguments of the commands that messages suggest. People paste those commands into a shell, and clients
// choose the names in them.

import { ownPlatform } from './system-advice.ts'

type Given = Readonly<Record<string, unknown>>

const FLAGS = { company: '--company', branch: '--branch', period: '--period', namespace: '-n' } as const
const REQUEST = ['user', 'group', 'company', 'host', 'units', 'installation']

/**
 * Matches the characters that cmd.exe or PowerShell interprets even in double quotes. PowerShell drops the quotes when
 * it calls tranca.cmd.
 */
const ACTIVE_ON_WINDOWS = /["“”„$`%!&|<>^\p{Cc}]/u
const TO_ESCAPE = new RegExp(`${ACTIVE_ON_WINDOWS.source}|\\{`, 'gu')
const ESCAPE = /\{U\+([\dA-F]{4})\}/g
/**
 * The option that marks the word before it as containing escapes such as `{U+0026}`. An unmarked word is taken
 * literally.
 */
const ESCAPED = '--escaped'

/** Quotes a word for the shells of the system on which this process runs. */
export function shellWord(word: string): string {
  return shellWordFor(ownPlatform(), word)
}

/** Quotes a word for the shells of the given system. */
export function shellWordFor(platform: string | undefined, word: string): string {
  if (/^[\w.:/-][\w.:/=,@-]*$/.test(word)) return word
  if (platform === 'win32') return windowsWord(word)
  // A Windows path gets double quotes, because a Linux machine may give advice for a member on Windows.
  if (/^[A-Za-z]:(?:\\[\p{L}\d_ .()-]+)+$/u.test(word)) return `"${word}"`
  return `'${word.replaceAll("'", "'\\''")}'`
}

/**
 * Quotes a word for both cmd.exe and PowerShell. No quoting protects `P&D` in both shells, so it becomes `"P{U+0026}D"
 * --escaped`.
 */
function windowsWord(word: string): string {
  const quoted = (text: string) => `"${text.replace(/\\+$/, '$&$&')}"`
  if (!ACTIVE_ON_WINDOWS.test(word)) return quoted(word)
  const codeOf = (character: string) => character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')
  return `${quoted(word.replace(TO_ESCAPE, (character) => `{U+${codeOf(character)}}`))} ${ESCAPED}`
}

/** Restores the arguments that {@link shellWord} has escaped. */
export function unescapeArguments(args: readonly string[]): string[] {
  const isEscaped = (at: number) => args[at + 1] === ESCAPED && (args[at] ?? '').search(ESCAPE) >= 0
  return args.flatMap((word, at) => {
    if (isEscaped(at - 1)) return []
    if (!isEscaped(at)) return word
    return word.replace(ESCAPE, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
  })
}

/**
 * Writes values as options of a suggested command, such as ` --branch 01 -n shop`. An empty value is left out.
 *
 * @param what `scope`: company, branch, period and namespace; or the name of one of them. `request`: who asks for a license.
 */
export function optionsOf(what: string, values: Given): string {
  const flags =
    what === 'request'
      ? REQUEST.map((name) => [name, `--${name}`] as const)
      : Object.entries(FLAGS).filter(([name]) => what === 'scope' || what === name)
  return flags
    .filter(([name]) => values[name])
    .map(([name, flag]) => ` ${flag} ${shellWord(String(values[name]))}`)
    .join('')
}
