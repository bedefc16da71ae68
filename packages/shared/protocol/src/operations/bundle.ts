import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { choice, variant } from '../schema/choice.ts'
import { list } from '../schema/containers.ts'
import { dictionary, free } from '../schema/free.ts'
import { integer, name } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import {
  checkoutMode,
  company,
  feature,
  group,
  host,
  idleMs,
  lingerMs,
  productAsked,
  units,
  user,
} from './license-shapes.ts'
import {
  doubts,
  lockCall,
  lockRequests,
  omitted,
  owner,
  ownerless,
  permits,
  scope,
  sequenceSpec,
  token,
  value,
} from './shapes.ts'

const spec = optional(sequenceSpec, 'Definition for a sequence that does not exist yet.')
const seedIfAbsent = optional(
  value,
  'Largest value in use. A new counter starts after it, unless the scope names no period and the value is known from an earlier one. Zero means the start of the sequence. A counter that began without a seed refuses one above its last number.',
)

/**
 * One part of a bundle (an atomic request for several things). A part has the code and the fields of the corresponding
 * single operation, except for the owner, the wait time and the priority.
 */
const bundlePart = choice(
  variant(80, 'license.checkout', {
    feature,
    product: productAsked,
    user,
    group,
    company,
    host,
    units,
    mode: checkoutMode,
    lingerMs,
    idleMs,
  }),
  variant(32, 'lock.acquire', { locks: lockRequests, call: lockCall, ownerless }),
  variant(50, 'semaphore.acquire', { name, permits: byDefault(permits, 1), total: optional(permits) }),
  variant(66, 'sequence.reserve', {
    name,
    scope,
    ttlMs: optional(
      integer(0, limits.reservationTtlMaxMs),
      'Life of the reservation; absent = the value in the definition of the sequence.',
    ),
    spec,
    seedIfAbsent,
    omitted,
    doubts,
  }),
  variant(65, 'sequence.next', {
    name,
    scope,
    count: byDefault(integer(1, limits.sequenceCountMax), 1),
    spec,
    seedIfAbsent,
    omitted,
  }),
)

/** Takes licenses, locks, semaphore permits and sequence numbers atomically: all of them or none. */
export const bundle = operation({
  code: 93,
  name: 'bundle',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Takes licenses, locks, permits and numbers in one step and with one fencing token: all of them or none. A refusal is the refusal of one part, and `part` gives the place of that part.',
  fields: {
    owner,
    parts: documented(
      list(bundlePart, { min: 1, max: limits.bundlePartsMax }),
      'Each part has the code and the fields of its operation, without owner, wait and priority.',
    ),
    waitMs: byDefault(integer(0, 0), 0, 'A bundle does not wait.'),
  },
  result: {
    token,
    results: documented(
      list(dictionary(free), { max: limits.bundlePartsMax }),
      'The answer to each part, as if it had been sent alone: a map with the names of the result fields as keys.',
    ),
  },
  example: {
    owner: 'u1',
    parts: [
      { op: 'license.checkout', feature: 'fiscal', user: 'ana', group: 'backoffice' },
      { op: 'lock.acquire', locks: [{ name: 'SF2' }] },
      { op: 'sequence.reserve', name: 'nf', scope: { company: '01', branch: '0101' } },
    ],
  },
  exampleResult: {
    token: 46,
    results: [
      { grant: 815, product: 4_134, status: 'inUse', units: 1, unit: 3, token: 46 },
      { token: 46, counts: [1] },
      { value: '000101', prefix: 'A', period: '2026', reissued: false },
    ],
  },
})
