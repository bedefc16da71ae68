// A program is plain data, so the same one runs in every client. A step points at a handle or a call with `pick`, which counts
// among those that exist at that moment. So every list of steps is a correct program, also after shrinking has removed some.

/** The owners of a program, and the client process of each. */
export const clientOf = { maria: 'erp', joao: 'erp', ana: 'jobs' } as const
export type OwnerName = keyof typeof clientOf
export const owners = Object.keys(clientOf) as OwnerName[]
export const clients = [...new Set(Object.values(clientOf))]

/** A cycle that rests on a hint is refused after this time. */
export const hintedCycleMs = 5_000

/** A clock of the cluster and one of the kit may round differently. */
export const roundingMs = 2

export const tasksPerOwner = 3
/** Of the one semaphore. */
export const permitsTotal = 3
/** Of the one product, which counts the largest request of each user. */
export const unitsTotal = 2

export interface LockWant {
  readonly kind: 'lock'
  /** May be empty, and may repeat a name. */
  readonly names: readonly string[]
  /** So many more names, like the lines of a long document. */
  readonly lines: number
  readonly mode: 'exclusive' | 'shared'
  readonly reentrant: boolean
}

export type Want =
  | LockWant
  | { readonly kind: 'code'; readonly name: string }
  | { readonly kind: 'permits'; readonly count: number }
  | { readonly kind: 'license'; readonly user: string; readonly units: number }
  | { readonly kind: 'number' }

export interface Take {
  readonly op: 'take'
  readonly owner: OwnerName
  readonly task: number
  readonly want: Want
  /** -1: without a limit. */
  readonly waitMs: number
  /** In a block of the language, such as `withLock` or `with`. The task stays in it until a `leave`. */
  readonly block: boolean
  /** As the only part of a bundle, if the client has bundles and the request neither waits nor has a block. */
  readonly bundle: boolean
}

export type Action =
  | Take
  /** Of any handle, also one that is released already. `confirm`: a number is used, and not rolled back. */
  | { readonly op: 'release'; readonly pick: number; readonly confirm: boolean }
  | { readonly op: 'leave'; readonly pick: number; readonly throws: boolean }
  | { readonly op: 'downgrade' | 'cancel'; readonly pick: number }
  /** `restart` closes the client of this owner, and opens another. */
  | { readonly op: 'next' | 'releaseOwner' | 'restart'; readonly owner: OwnerName }
  | { readonly op: 'pause'; readonly ms: number }
  | { readonly op: 'failover' }
  /** It lasts longer than the sessions. The program goes on `afterMs` after its beginning. */
  | { readonly op: 'outage'; readonly afterMs: number }

export interface Step {
  readonly action: Action
  /** The next step follows after this time, and races with this one. Undefined: it follows when all has come to rest. */
  readonly raceMs: number | undefined
}

export interface Program {
  readonly steps: readonly Step[]
  /** The clients have today's emergency key, if they have an emergency mode. */
  readonly emergency: boolean
}

/** The names as the program passes them. */
export function namesOf({ names, lines }: LockWant): string[] {
  return [...names, ...Array.from({ length: lines }, (_, line) => `line${line}`)]
}

export function describe({ want, waitMs, block, bundle }: Take): string {
  const wait = waitMs < 0 ? '' : `, waitMs ${waitMs}`
  return `${block ? 'with ' : ''}${bundle ? 'bundle of ' : ''}${describeWant(want)}${wait}`
}

function describeWant(want: Want): string {
  switch (want.kind) {
    case 'lock': {
      const names = [...want.names, ...(want.lines > 0 ? [`${want.lines} lines`] : [])]
      return `${want.mode} lock [${names.join(', ')}]${want.reentrant ? ', re-entrant' : ''}`
    }
    case 'code':
      return `code ${want.name}`
    case 'permits':
      return `${want.count} of ${permitsTotal} permits`
    case 'license':
      return `${want.units} of ${unitsTotal} units for ${want.user}`
    case 'number':
      return 'number'
  }
}
