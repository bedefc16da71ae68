import type { Admin, ResultOf } from '@tranca/client'
import { pagesOf } from '@tranca/client/internal'

export type NamedUnit = ResultOf<'license.named'>['named'][number]

/** Up to release 0.4.0, `tranca gate` signed in as `request-N` for a request, and as `PATH-N` for a thread of a service. */
const REQUEST = /^request-[1-9]\d*$/
const THREAD = /^\/.*-[1-9]\d*$/
/** The client name of the command line, alone: an assignment by an administrator names more. */
const GATE = /^tranca@[^,]*$/

function isOfGate({ assigned, user, by }: NamedUnit): boolean {
  return assigned && (REQUEST.test(user) || (THREAD.test(user) && (by === undefined || GATE.test(by))))
}

/** The named units that the gate's invented users still have. Undefined: the time ran out. */
export async function readGateUnits(
  reader: Pick<Admin, 'request'>,
  budgetMs = Number.POSITIVE_INFINITY,
): Promise<NamedUnit[] | undefined> {
  const endMs = performance.now() + budgetMs
  const units: NamedUnit[] = []
  for await (const { named, next } of pagesOf(reader, { op: 'license.named' })) {
    if (next !== undefined && performance.now() > endMs) return undefined
    units.push(...named.filter(isOfGate))
  }
  return units
}
