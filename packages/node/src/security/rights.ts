import type { Change, DecodedRequest, ResultOf, Role } from '@tranca/protocol'
import { type NamedKind, namedKinds } from '../config/schema.ts'

/** Which namespaces a client may use, and which names in them. All are names, or beginnings of names that end with `*`. */
export interface Right {
  readonly client: string
  readonly namespaces: readonly string[]
  /** A kind that is not here is not limited. */
  readonly names?: Readonly<Partial<Record<NamedKind, readonly string[]>>> | undefined
}

export type HistoryLine = ResultOf<'history.list'>['lines'][number]

interface Who {
  readonly name: string
  readonly role: Role
}

/** What a refused request lacked: a role, or the right to a namespace or a name. */
export type Forbidden = { readonly needs: Role } | { readonly namespace: string } | { readonly name: string }

/** Stands for all namespaces at once: only `*` allows it. */
const ALL = ''
/** Kinds of history lines about what all namespaces share: the members and the licenses. */
const SHARED_KINDS = /^(cluster|leader|member|hardlock|license|policy|site)\./

/**
 * The rights by namespace and by name. The first entry that fits the client's name counts. A client without an entry, and
 * every administrator, may use everything. They are looked up with each request, so a change counts at once.
 */
export class Rights {
  readonly #entries: readonly Right[]
  readonly #hasNames: boolean

  constructor(entries: readonly Right[]) {
    this.#entries = entries
    this.#hasNames = entries.some(({ names }) => names !== undefined)
  }

  mayUse(who: Who, namespace: string): boolean {
    if (this.#entries.length === 0 || who.role === 'admin') return true
    return this.#of(who)?.namespaces.some((each) => fits(each, namespace)) ?? true
  }

  /** The first name of the request that this client may not use; for a list, the beginning that it asked for. */
  forbiddenName(who: Who, operation: DecodedRequest['operation']): string | undefined {
    const names = this.#namesOf(who)
    if (names === undefined || isFiltered(operation)) return undefined
    return reached(operation).find(({ kind, name, isBeginning }) => {
      return names[kind]?.every((each) => !fits(each, name) || (isBeginning && !each.endsWith('*'))) === true
    })?.name
  }

  /** Whether a watch may tell this client of the event. */
  mayHear(who: Who, { kind, name, value }: Pick<Change, 'kind' | 'name' | 'value'>): boolean {
    const names = this.#namesOf(who)
    if (names === undefined) return true
    const told = kind === 'holding.taken' ? value : kind.slice(0, kind.indexOf('.'))
    return names[told as NamedKind]?.some((each) => fits(each, name)) ?? true
  }

  /** A client with any limit reads only the lines of its namespaces and names, and those about what all share. */
  readableLines(who: Who, lines: readonly HistoryLine[]): readonly HistoryLine[] {
    if (this.mayUse(who, ALL) && this.#namesOf(who) === undefined) return lines
    return lines.filter(({ kind, name, namespace, value }) => {
      if (namespace === undefined) return SHARED_KINDS.test(kind)
      // The value of `holding.taken` begins with the kind of the holding.
      return this.mayUse(who, namespace) && this.mayHear(who, { kind, name, value: value.split(' ', 1)[0]! })
    })
  }

  #namesOf(who: Who): Right['names'] {
    return this.#hasNames && who.role !== 'admin' ? this.#of(who)?.names : undefined
  }

  #of({ name }: Who): Right | undefined {
    return this.#entries.find(({ client }) => fits(client, name))
  }
}

/** A client settles the doubts of its database without knowing their sequences. The answer has only those that it may use. */
export function isFiltered(operation: { readonly op: string }): boolean {
  return operation.op === 'sequence.inDoubt' && (operation as { database?: number }).database !== undefined
}

function fits(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern
}

interface Reached {
  readonly kind: NamedKind
  readonly name: string
  /** Everything that begins with it. */
  readonly isBeginning: boolean
}

/** The names that a request reaches. Each part of a bundle is as if it came alone. */
function reached(operation: { readonly op: string }): Reached[] {
  const { op, parts, locks, names, name, code, prefix } = operation as Partial<NamesIn> & {
    readonly op: string
  }
  if (parts !== undefined) return parts.flatMap(reached)
  const kind = namedKinds.find((each) => op.startsWith(`${each}.`))
  if (kind === undefined) return []
  const single = [name, code].filter((one) => one !== undefined)
  const all = [...single, ...(names ?? []), ...(locks ?? []).map((lock) => lock.name)]
  return [
    ...all.map((one) => ({ kind, name: one, isBeginning: false })),
    ...(prefix === undefined ? [] : [{ kind, name: prefix, isBeginning: true }]),
  ]
}

/** Where the operations have their names. */
interface NamesIn {
  readonly parts: readonly { readonly op: string }[]
  readonly locks: readonly { readonly name: string }[]
  readonly names: readonly string[]
  readonly name: string
  readonly code: string
  readonly prefix: string
}

/** What a request reaches: all of them (`''`), one namespace, or `undefined` for what belongs to none. */
export function namespaceOf(
  { kind, operation }: Pick<DecodedRequest, 'kind' | 'operation'>,
  own: string,
  ofSession: (session: number) => string | undefined,
): string | undefined {
  switch (operation.op) {
    // Whoever has lost a right may still give back what it holds.
    case 'session.close':
    case 'request.cancel':
    // Licenses belong to the whole cluster.
    case 'license.list':
      return undefined
    case 'namespace.list':
    case 'sequence.copy':
    case 'session.list':
    case 'site.check':
    case 'user.list':
      return ALL
    case 'sequence.accept':
      return operation.everywhere === true ? ALL : own
    case 'session.get':
    case 'session.resume':
    case 'session.call':
      return ofSession(operation.session)
    default:
      if ('namespace' in operation && operation.namespace !== undefined) return operation.namespace || own
      return kind === 'command' ? own : undefined
  }
}
