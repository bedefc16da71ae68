import { z } from 'zod'

/** What a machine tells those that have the secret. */
export const reportSchema = z.object({
  name: z.string(),
  /** Random: it tells two machines of one name apart. */
  machine: z.string(),
  /**
   * `creating` and `joining` have no configuration yet. `starting` has one, and its command has not ended. `used` has data
   * that no set-up has made.
   */
  state: z.enum(['empty', 'creating', 'joining', 'starting', 'member', 'used']),
  mayCreate: z.boolean(),
  /** Digests of the options that all machines must have in common. */
  options: z.record(z.string(), z.string()),
})

export type Report = z.infer<typeof reportSchema>

/** A declared machine that has proved nothing. */
export interface Silence {
  readonly name: string
  readonly state: 'silent' | 'otherSecret'
  readonly why: string
}

export type Decision =
  | { readonly action: 'none' | 'finish' | 'create' }
  | { readonly action: 'join'; readonly names: readonly string[] }
  | {
      readonly action: 'wait'
      readonly cause: 'otherSecret' | 'otherOptions' | 'silent' | 'notEmpty' | 'noCluster' | 'creator'
      readonly names: readonly string[]
    }

/**
 * The next step of a machine. Only one machine may create the cluster, and only when each other one has said that it is
 * empty and has the same options. A silent machine may be a member.
 *
 * @param others all other declared machines
 * @param creator the name of that one machine
 */
export function decide(own: Report, others: readonly (Report | Silence)[], creator: string): Decision {
  if (own.state === 'member') return { action: 'none' }
  if (own.state === 'starting') return { action: 'finish' }
  const all = [own, ...others]
  const named = (test: (each: Report | Silence) => boolean) => all.filter(test).map(({ name }) => name)
  const members = named(({ state }) => state === 'member')
  if (members.length > 0) return { action: 'join', names: members }
  const isResumed = own.state === 'creating'
  const obstacles = [
    ['otherSecret', named(({ state }) => state === 'otherSecret')],
    ['otherOptions', named((each) => each.state === 'empty' && otherOptions(own, each).length > 0)],
    ['silent', named(({ state }) => state === 'silent')],
    ['notEmpty', named((each) => each.state !== 'empty' && !(each === own && isResumed))],
  ] as const
  for (const [cause, names] of obstacles) if (names.length > 0) return { action: 'wait', cause, names }
  if (!isResumed && !all.some((each) => each.state === 'empty' && each.mayCreate))
    return { action: 'wait', cause: 'noCluster', names: [] }
  return own.name === creator ? { action: 'create' } : { action: 'wait', cause: 'creator', names: [creator] }
}

export function otherOptions(one: Report, other: Report): string[] {
  return Object.keys({ ...one.options, ...other.options }).filter(
    (name) => one.options[name] !== other.options[name],
  )
}

/**
 * Whether a machine may become a member. It must itself answer at that member's address, so the former machine is gone
 * from there.
 */
export function mayTakePlace(machine: string, atAddress: Report | Silence): boolean {
  return (atAddress.state === 'empty' || atAddress.state === 'joining') && atAddress.machine === machine
}
