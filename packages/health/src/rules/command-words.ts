interface Scope {
  readonly company?: string
  readonly branch?: string
  readonly period?: string
}

/** A word that a shell passes on as it is. */
export function shellWord(word: string): string {
  return /^[\w.:/=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/** The options with which `tranca sequence` finds a counter, each after a space. */
export function optionsOf(namespace: string | undefined, { company, branch, period }: Scope = {}): string {
  const options = { '--company': company, '--branch': branch, '--period': period, '-n': namespace }
  return Object.entries(options)
    .map(([flag, value]) => (value ? ` ${flag} ${shellWord(value)}` : ''))
    .join('')
}
