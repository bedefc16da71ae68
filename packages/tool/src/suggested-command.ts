// The commands that texts suggest. People paste them, and clients choose the names in them.

type Given = Readonly<Record<string, unknown>>

const FLAGS = { company: '--company', branch: '--branch', period: '--period', namespace: '-n' } as const
const REQUEST = ['user', 'group', 'company', 'host', 'units', 'installation']

/** A word that a shell passes on as it is. A path of Windows gets double quotes, because cmd.exe knows no others. */
export function shellWord(word: string): string {
  if (/^[A-Za-z]:(?:\\[\p{L}\d_ .()-]+)+$/u.test(word)) return `"${word}"`
  return /^[\w.:/-][\w.:/=,@-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/**
 * The options that lead a command to the same place, each after a space. An option without a value is left out.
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
