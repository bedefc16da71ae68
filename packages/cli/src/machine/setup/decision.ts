import { z } from 'zod'

/** The state that a machine reports to the other machines that have the set-up secret. */
export const reportSchema = z.object({
  name: z.string(),
  /** A random id, which tells apart two machines that claim the same member's name. */
  machine: z.string(),
  /**
   * The machine's set-up state. `creating` and `joining` have no node.yml yet. `starting` has one, but is not finished.
   * `used` has data that no set-up has made.
   */
  state: z.enum(['empty', 'creating', 'joining', 'starting', 'member', 'used']),
  mayCreate: z.boolean(),
  /** Digests of the options that all machines must have in common. */
  options: z.record(z.string(), z.string()),
})

export type Report = z.infer<typeof reportSchema>

/** A machine of the set-up that has not answered, or that has another secret. */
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
 * Decides a machine's next set-up step. Only `creator` may create the cluster, and only after all others have said that
 * they are empty and have the same options, because a silent machine may already be a member.
 * @param others the reports of all other machines of the set-up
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
 * Returns true if a machine may become a member.
 * It must answer at that member's address itself, which proves that the former machine is gone from there.
 */
export function mayTakePlace(machine: string, atAddress: Report | Silence): boolean {
  return (atAddress.state === 'empty' || atAddress.state === 'joining') && atAddress.machine === machine
}
