import { limits } from '../limits.ts'
import { list, map, struct } from '../schema/containers.ts'
import { clusterOnly, ofRule, owned } from '../schema/ownership.ts'
import { boolean, count, integer, oneOf, text, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { installation, many, namespace, sessionId, token, wallMs } from './shapes.ts'

// This file has the field schemas that several license operations share.

export const plainText = text({ max: limits.nameSizeMax, plain: true })

export const product = documented(integer(1, limits.productMax), "The product's number in the key.")
export const productAsked = byDefault(
  integer(0, limits.productMax),
  0,
  "The product's number in the key; 0 if a feature is given.",
)
export const feature = byDefault(
  plainText,
  '',
  'Feature that the application asks for; empty if a product is given.',
)
export const user = byDefault(plainText, '', 'User of the ERP.')
export const group = byDefault(
  plainText,
  '',
  "Business group. If the key has modules, the group of the module counts, and this one only where a product's consumer key has `callerGroup`.",
)
export const module = optional(
  integer(1, limits.productMax),
  'Number of a module in the key, instead of a feature or a product.',
)
const aboutFields = {
  userName: optional(plainText, 'Full name of the user.'),
  routine: optional(plainText, 'Routine or program of the ERP.'),
  branch: optional(plainText, 'Branch of the company.'),
  thread: optional(plainText, 'Thread or process of the application server.'),
  counted: optional(plainText, 'How the cores of the host were counted.'),
}
/**
 * Optional details of a license checkout, such as the user's full name. They are only shown to people, and do not
 * affect how units are counted.
 */
export const about = optional(map(aboutFields), 'What lists of grants also show. Nothing is counted by it.')
export const company = byDefault(plainText, '', 'Company.')
export const host = byDefault(plainText, '', 'Machine.')
export const isRequest = optional(
  boolean,
  'True: the unit is for a request to a service, and not for a person. It counts by itself, whatever the consumer key says, and it is never a named unit.',
)
export const hostAddress = optional(
  plainText,
  'With `isRequest`: the IP address of `host`. Rules for hosts and networks also apply to it.',
)
export const units = byDefault(
  integer(1, limits.unitsMax),
  1,
  'Number of units; for products that count processors, the cores of the host.',
)
export const priority = integer(-limits.priorityMax, limits.priorityMax)
export const checkoutMode = byDefault(
  oneOf('use', 'query'),
  'use',
  '`query` only asks. It is recorded, but it uses no unit and never waits.',
)
export const lingerMs = optional(
  integer(0, limits.lingerMaxMs),
  'How long the unit stays with its consumer after the check-in.',
)
export const idleMs = optional(
  integer(0, limits.idleMaxMs),
  'The unit is taken back after this time without a renewal; absent = never.',
)
export const grant = documented(count, 'Number of the grant.')
export const grantStatus = documented(
  oneOf('query', 'inUse', 'waived'),
  '`query`: only asked. `inUse`: uses a unit. `waived`: shares a unit that is already counted.',
)
export const unit = documented(count, 'Running number of the unit in its pool: L1, L2, ...; 0 for a query.')
const nature = oneOf('concurrent', 'onDemand', 'processing', 'enabling', 'named')
export const userNamed = documented(
  text({ min: 1, max: limits.nameSizeMax, plain: true }),
  'User of the ERP.',
)
/** The request fields that identify a seat: a license that belongs to a user's name for a time. */
export const seatFields = { feature, product: productAsked, module, user: userNamed, group, company, host }
export const metricValue = integer(0, limits.metricMax)

export const rule = owned(
  struct({
    kind: oneOf('reserve', 'max', 'include', 'exclude', 'idle', 'linger', 'overdraft', 'borrowMax'),
    product: documented(integer(0, limits.productMax), '0 = the rule applies to each product separately.'),
    subject: documented(
      struct({
        type: oneOf('user', 'group', 'host', 'company', 'network', 'all'),
        value: documented(plainText, 'Empty for `all`. For `network` an IPv4 range such as 10.1.0.0/16.'),
      }),
      'Consumers to which the rule applies.',
    ),
    amount: optional(integer(0, limits.metricMax), 'For `reserve`, `max`, `overdraft` and `borrowMax`.'),
    ms: optional(integer(0, limits.idleMaxMs), 'For `idle` and `linger`.'),
  }),
  ofRule,
)
export const usageDays = byDefault(count, 30, 'Days for which usage and denials are kept.')
export const rules = list(rule, { max: limits.rulesMax })

const seatEnd = optional(
  count,
  'Only of a seat: the wall clock at which it ends, unless it is acquired again.',
)

export const licenseHolder = owned(
  struct({
    session: sessionId,
    client: word,
    owner: word,
    user: word,
    group: word,
    host: word,
    sinceMs: wallMs,
    product: count,
    endsMs: seatEnd,
  }),
  ({ session }) => ({ session }),
)

export const licenseTried = struct({
  product: count,
  name: word,
  total: count,
  used: count,
  reserved: documented(count, 'Units that rules keep free for consumers that do not use them yet.'),
  overdraft: count,
  queued: count,
  outcome: documented(word, '`free`, `shared` or `reused`; or the cause of the refusal.'),
})

export const validityState = documented(
  word,
  '`unlicensed`, `valid`, `contingency`, `expired`, `restricted` or `emergency`.',
)

export const validationFailureFields = {
  cause: documented(
    word,
    '`unreachable`, `timeout`, `refused`, `badAnswer`, `badSignature` or `otherRequest`.',
  ),
  reason: documented(word, 'More about the cause: the code of the error, or why the vendor refuses the key.'),
  nextMs: documented(count, 'Time of the next attempt.'),
}

/**
 * The result field that lists the products whose number of units a license key changes. It is separate from the related
 * fields in `keyChanges` because results are encoded by position, so it must come after a result's older fields.
 */
export const quantities = optional(
  many(struct({ product: count, name: word, from: count, to: count })),
  'Products that have another number of units than before. Absent: none.',
)

/** The result fields that say when a license key takes effect, if it was installed before its first valid day. */
export const keyStart = {
  startsOn: optional(word, 'The day on which the key takes over. Absent: it is in force at once.'),
  startMs: optional(count, 'The same as wall clock.'),
}

/** Units of the customer's contract that no installation has, by product. */
export const undistributed = many(struct({ product: count, name: word, units: count }))

export const validityFields = {
  state: validityState,
  reason: documented(
    word,
    'Reason for the state, for example `endsSoon`, `notValidated`, `notYet` or `ended`; may be empty.',
  ),
  endMs: documented(
    count,
    'End of the validity, with the keys that follow without a gap: wall clock, exclusive; 0 if nothing is valid.',
  ),
  calendarMs: documented(count, 'Wall clock that decides the validity.'),
  validatedMs: documented(
    count,
    'From here on the days without an online validation count: the last one, or the installation of the first key.',
  ),
  serial: documented(count, 'Serial of the key; 0 if none.'),
  customer: word,
  installationId: word,
  validFrom: documented(word, 'First valid day, YYYY-MM-DD.'),
  validUntil: documented(word, 'Last valid day.'),
  emergencies: documented(
    list(word, { max: limits.itemsMax }),
    'Days with an emergency key in the last three months.',
  ),
  onlineMs: optional(count, 'Last online validation; absent: none yet.'),
  sentDay: optional(count, 'First day (since 1970, UTC) whose usage was not sent to the vendor.'),
  failure: optional(
    struct({
      ...validationFailureFields,
      sinceMs: documented(count, 'The first failure since the last success.'),
    }),
    'Why the last online validation failed; absent: it did not.',
  ),
  usageTerms: optional(
    word,
    'What the accepted terms of use said about usage at the last refresh: `required`, `notRequired`, or `withheld` (required, but `sendUsage` is false). Absent: the vendor has not said it.',
  ),
  coveredUntil: optional(
    word,
    'Last valid day with the keys that follow without a gap. Absent: `validUntil`.',
  ),
  upcoming: optional(
    many(
      struct({
        serial: count,
        startMs: wallMs,
        endMs: wallMs,
        validFrom: word,
        validUntil: word,
        quantities,
      }),
    ),
    'The next 24 periods in which another key is in force, or the same key with other extra units. Absent: none.',
  ),
  undistributed: optional(
    undistributed,
    "Units of the contract that no installation had when the vendor's service sent the key in force. Absent: none, or the service has not said it.",
  ),
}

export const validity = struct(validityFields)

const reducedBelowUse = struct({
  product: count,
  installation: word,
  used: count,
  total: documented(count, 'Number of units that would remain.'),
})

export const productView = struct({
  product: count,
  name: word,
  nature,
  installation,
  total: documented(count, 'Units of this installation type; for `onDemand` the limit of the metric.'),
  overdraft: count,
  used: documented(count, 'Units counted now; for `onDemand` the value of the metric.'),
  resting: documented(count, 'Units that wait for reuse. Another consumer gets them when it needs one.'),
  lingering: count,
  available: count,
  reserved: count,
  borrowed: count,
  assigned: documented(count, 'For `named`: number of users with a unit.'),
  inUse: documented(count, 'Number of grants that use a unit.'),
  waived: documented(count, 'Number of grants that share a unit.'),
  query: documented(count, 'Number of grants that only asked.'),
  queued: count,
  peak: documented(count, 'Largest number of units in use at the same time.'),
  peakMs: wallMs,
  peakConnections: documented(count, 'Largest number of grants at the same time, with any status.'),
  validity: validityState,
  validUntil: word,
  isDropped: optional(
    boolean,
    'The key no longer has the product. It is listed while somebody still has a unit of it.',
  ),
  seatsEndMs: optional(
    count,
    'Only if the key no longer covers the seats of the product: the wall clock beyond which they are not extended.',
  ),
})

export const grantView = struct({
  grant,
  product: count,
  name: word,
  installation,
  feature: word,
  status: grantStatus,
  units: count,
  unit,
  token,
  session: sessionId,
  client: word,
  namespace: documented(word, namespace.doc),
  owner: word,
  user: word,
  group: word,
  company: word,
  host: word,
  sinceMs: wallMs,
  idleLeftMs: optional(count, 'Remaining idle time.'),
  taken: optional(count, 'Units of a lease that holders have now.'),
  module: optional(count, 'Module that the application named.'),
  ...aboutFields,
  address: optional(word, 'Address from which the client is connected now.'),
  renewedMs: optional(
    count,
    'Wall clock of the last activity: `license.renew`, the use of a lease, or the work of the owner. Absent: none.',
  ),
  isSeat: optional(boolean, 'True: the grant is a seat, which belongs to no connection.'),
  endsMs: seatEnd,
})

export const denialView = struct({
  id: count,
  atMs: wallMs,
  cause: word,
  feature: word,
  product: count,
  installation,
  session: sessionId,
  client: word,
  owner: word,
  user: word,
  group: word,
  company: word,
  host: word,
  units: count,
  ticket: optional(word, 'With it people see why they were refused, without signing in.'),
  waitedMs: optional(count, 'How long the request had waited for a unit.'),
  rule: optional(rule, 'The rule that decided.'),
  holders: optional(clusterOnly(many(word)), 'Some of those who had the units at that time.'),
  module: optional(count, 'Module that the application named.'),
  callerGroup: optional(word, 'Group that the application named, if `group` is another one, from the key.'),
  priority: optional(priority, 'Absent: 0.'),
  isRequest,
  hostAddress,
  namespace: optional(
    word,
    'Of the session. Absent if the release that recorded the refusal did not store it.',
  ),
  isServed: optional(boolean, 'The same user has got the same license since.'),
})

export const countsUntilMs = optional(
  count,
  'The unit counts until then, because somebody has its token. Absent: the unit is free.',
)

export const borrowView = struct({
  borrow: documented(word, 'Id, without the ticket.'),
  product: count,
  name: word,
  installation,
  user: word,
  units: count,
  sinceMs: wallMs,
  untilMs: wallMs,
  returned: optional(boolean, 'It was given back, and counts until its end.'),
})

export const namedView = struct({
  product: count,
  name: word,
  installation,
  user: word,
  assigned: documented(boolean, 'False: the user was unassigned, and the unit is not free yet.'),
  grants: documented(count, 'Grants that use the unit now.'),
  sinceMs: wallMs,
  freeInMs: optional(count, 'Time until somebody else may get the unit.'),
  by: optional(clusterOnly(word), 'Who assigned the unit, or the client of the first check-out.'),
})

export const keyView = struct({
  kind: oneOf('license', 'emergency'),
  serial: count,
  installedMs: wallMs,
  validFrom: word,
  validUntil: word,
  added: many(count),
  removed: many(count),
  quantities,
})

/** The result fields that say what the installation of a license key changes. */
export const keyChanges = {
  kind: oneOf('license', 'emergency'),
  serial: count,
  added: documented(many(count), 'Products that were added.'),
  removed: documented(many(count), 'Products that were removed.'),
  changed: documented(many(count), 'Products with other terms than before.'),
  reducedBelowUse: documented(many(reducedBelowUse), 'Products with fewer units than are in use.'),
  validity: validityState,
}
