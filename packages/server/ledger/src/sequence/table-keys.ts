import { readablePart } from '@tranca/protocol/internal'
import { nameKey, nameOf } from '../names.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

/**
 * Returns the counters of a namespace that have the given keys in the application's table of numbers. Each key has a
 * readable part and a hash. The hash is computed only for counters whose names match the readable part.
 */
export function countersByTableKey(
  { counters, table }: Sequences,
  namespace: string,
  tableKeys: readonly string[],
): Counter[] {
  const found: Counter[] = []
  for (const tableKey of tableKeys) {
    // Split the readable part of the table key into sequence name and scope. That part is truncated if it is long, and
    // each `_` in it may replace any character.
    const [name = '', ...scope] = tableKey.slice(0, tableKey.lastIndexOf('#')).split('/')
    for (const sequence of table.from(nameKey(namespace, textBeforeUnderscore(name)))) {
      const shown = readablePart(nameOf(sequence.key))
      if (scope.length === 0 ? !shown.startsWith(name) : shown !== name) continue
      const beginning = sequence.padded.size > 0 ? '' : textBeforeUnderscore(scope.join('\0'))
      for (const counter of counters.from(`${sequence.key}\0${beginning}`)) {
        if (counter.tableKey === tableKey) found.push(counter)
      }
    }
  }
  return found
}

function textBeforeUnderscore(text: string): string {
  return text.split('_', 1)[0]!
}
