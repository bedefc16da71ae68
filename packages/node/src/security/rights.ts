import type { Role } from '@tranca/protocol'
import { fitsRight, type Ownership } from '@tranca/protocol/internal'
import type { NamedKind } from '../config/schema.ts'

/** Which namespaces a client may use, and which names in them. All are names, or beginnings of names that end with `*`. */
export interface Right {
  readonly client: string
  readonly namespaces: readonly string[]
  /** A kind that is not here is not limited. */
  readonly names?: Readonly<Partial<Record<NamedKind, readonly string[]>>> | undefined
}

interface Who {
  readonly name: string
  readonly role: Role
}

/** Stands for all namespaces at once: only `*` allows it. */
export const ALL = ''

/** What a client may use and see, if `access.rights` does not allow it everything. */
export class Restriction {
  readonly namespaces: readonly string[]
  readonly #names: Right['names']
  readonly #credential: string | undefined

  constructor({ namespaces, names }: Omit<Right, 'client'>, credential?: string) {
    this.namespaces = namespaces
    this.#names = names
    this.#credential = credential
  }

  get hasNames(): boolean {
    return this.#names !== undefined
  }

  readonly mayUse = (namespace: string): boolean => this.namespaces.some((each) => fitsRight(each, namespace))

  /** @param isBeginning it stands for all names that begin with it */
  mayName(kind: string, name: string, isBeginning = false): boolean {
    const patterns = this.#names?.[kind as NamedKind]
    return patterns?.some((each) => fitsRight(each, name) && (!isBeginning || each.endsWith('*'))) ?? true
  }

  /** What belongs to an unknown session may be anybody's. */
  maySee(
    { namespace, session, credential, kind, name = '', hasAnyName }: Ownership,
    namespaceOf?: (session: number) => string | undefined,
  ): boolean {
    return (
      hasAnyName === undefined &&
      (namespace === undefined || this.mayUse(namespace)) &&
      (session === undefined || this.mayUse(namespaceOf?.(session) ?? ALL)) &&
      (credential === undefined || credential === this.#credential || this.mayUse(ALL)) &&
      (kind === undefined || this.mayName(kind, name))
    )
  }
}

/** Of a caller without credentials. */
export const ANONYMOUS = new Restriction({ namespaces: [] })

/**
 * The rights by namespace and by name. The first entry that fits the client's name counts. A client without an entry, and
 * every administrator, may use everything. They are looked up with each request, so a change counts at once.
 */
export class Rights {
  readonly #entries: readonly Right[]
  readonly #found = new WeakMap<Who, Restriction | undefined>()

  constructor(entries: readonly Right[]) {
    this.#entries = entries
  }

  /** Undefined: the client may use and see everything. */
  restrictionOf(who: Who): Restriction | undefined {
    if (this.#entries.length === 0 || who.role === 'admin') return undefined
    if (!this.#found.has(who)) {
      const entry = this.#entries.find(({ client }) => fitsRight(client, who.name))
      const isLimited = entry !== undefined && (entry.names !== undefined || !entry.namespaces.includes('*'))
      this.#found.set(who, isLimited ? new Restriction(entry, who.name) : undefined)
    }
    return this.#found.get(who)
  }
}
