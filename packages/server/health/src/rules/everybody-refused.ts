import type { NodeHealth } from '@tranca/client/internal'
import { examinationsOf, type Facts } from '../facts.ts'
import { type Finding, outage } from '../finding.ts'

type Refusals = NonNullable<NonNullable<NodeHealth['service']>['refusedUsers']>['causes'][number]

interface EverybodyRefused {
  readonly users: number
  /** The most common reason why the cluster refused these users a license. */
  readonly cause: string
  readonly sinceMs: number
}

/**
 * The health check reports that everybody is refused a license only if at least this many users were refused. With one
 * or two users, the cause may concern only those users.
 */
const USERS_MIN = 3
/**
 * For this long after a client program got a license, the health check assumes that the program can still get licenses,
 * even if the program has returned that license.
 */
const WORKING_MS = 60_000
/**
 * The causes of license refusals that come from an administrator's rule or decision. Such refusals may be intended, so
 * they never prove that the license service has stopped working.
 */
const BY_RULE = ['excluded', 'overMax', 'reservedForOthers', 'notAssigned', 'coolDown']

/**
 * Decides from the leader's report whether everybody who asks for a license is refused. Returns undefined if that is
 * not so, or if the leader already reports that licenses are stopped for the same cause, such as an expired key.
 */
export function everybodyRefused(service: NodeHealth['service']): EverybodyRefused | undefined {
  return refusedAmong(service, (one) => !isFromTestProgram(one) && !BY_RULE.includes(one.cause))
}

/**
 * Like {@link everybodyRefused}, but also counts two kinds of license refusal that may be harmless:
 * - One client program is refused while another gets licenses. It may be a mere test program, or a freshly updated ERP.
 * - An administrator's rule refuses users while nobody holds a license. The rule may be intended, or a mistake.
 */
export function everybodyMayBeRefused(service: NodeHealth['service']): EverybodyRefused | undefined {
  return refusedAmong(service, () => true)
}

function refusedAmong(
  service: NodeHealth['service'],
  counts: (refusals: Refusals) => boolean,
): EverybodyRefused | undefined {
  if (service?.refusedUsers === undefined) return undefined
  const { causes, holders } = service.refusedUsers
  const stops = service.stops.filter((stop) => stop.service === 'licenses')
  if (stops.some(({ isTotal }) => isTotal)) return undefined
  const counted = causes
    .filter(({ cause }) => holders === 0 || !BY_RULE.includes(cause))
    .filter(({ cause }) => !stops.some((stop) => stop.cause === cause))
    .filter(counts)
    .toSorted((one, other) => other.users - one.users)
  const users = counted.reduce((sum, one) => sum + one.users, 0)
  if (users < USERS_MIN || users <= holders) return undefined
  return { users, cause: counted[0]!.cause, sinceMs: Math.min(...counted.map(({ sinceMs }) => sinceMs)) }
}

/**
 * Returns true if these license refusals all hit one client program, while another program holds a license or got one
 * recently. The refused program is then assumed to be a faulty test program, however many user names it has sent.
 */
function isFromTestProgram({ otherGrantAgeMs = WORKING_MS, otherHolders, programs }: Refusals): boolean {
  return programs === 1 && (otherHolders > 0 || otherGrantAgeMs < WORKING_MS)
}

/**
 * Returns the names of the client programs whose users are being refused licenses, as the leader reports them. The list
 * has only the names that the user who runs the health check is allowed to see.
 */
export function refusedProgramsIn(facts: Facts): readonly string[] {
  return examinationsOf(facts).find(({ name }) => name === facts.best.name)?.refusedPrograms ?? []
}

export function checkEverybodyRefused({ best }: Facts): Finding[] {
  const found = everybodyRefused(best.service)
  return found ? [outage('everybodyRefused', { count: found.users, cause: found.cause })] : []
}
