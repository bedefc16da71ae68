/** Sorts the names in the clients' API references into those that a new reader needs first, and the others. */

export type Language = 'typescript' | 'java'

/** A heading on the start page of a client's API reference, with the classes, functions and types listed below it. */
export interface Group {
  readonly title: string
  readonly description: string
  readonly names: readonly string[]
}

/**
 * The classes, functions and types that the manual's guides teach, in the order in which a typical program first uses
 * them.
 */
const startHere: Record<Language, string> = {
  typescript: `
    Connector ConnectorOptions TlsOptions Seat SeatOptions SeatGrant TaskLock WithLockOptions
    Numbers Draws DrawOptions drawInTypeOrm TrancaError RefusedError isTrancaError emptyNamespace`,
  java: `
    Tranca Connector Tls Seat LockRequest LockView Numbers DrawnNumber Sequence
    TrancaException RefusedException UnreachableException SessionLostException EmptyNamespace`,
}

/**
 * Sorts the public names of a client into the groups of its API reference. A name that is not in `startHere` is
 * "Advanced". A group without names is left out.
 *
 * @throws Error if that list has a name that the client does not have
 */
export function groupsOf(language: Language, publicNames: readonly string[]): Group[] {
  const first = namesIn(startHere[language])
  const unknown = first.filter((name) => !publicNames.includes(name))
  if (unknown.length > 0)
    throw new Error(`reference-groups.ts: the ${language} client has no ${unknown.join(', ')}`)

  const others = [...new Set(publicNames)].filter((name) => !first.includes(name))
  const groups = [
    {
      title: 'Start here',
      description:
        'Most applications need only these. Make one Connector, and call its seat, withLock and numbers.',
      names: first,
    },
    {
      title: 'Advanced',
      description:
        'These are for special cases. The page "Other calls" of the manual says when each call is right.',
      names: others.sort((one, other) => one.localeCompare(other, 'en')),
    },
  ]
  return groups.filter(({ names }) => names.length > 0)
}

function namesIn(list: string): string[] {
  return list.match(/\w+/g) ?? []
}
