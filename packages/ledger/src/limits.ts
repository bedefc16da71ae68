import type { limits as wireLimits } from '@tranca/protocol'

/**
 * Bounds of everything that could grow. They decide results, so every member of a cluster must run
 * with the same values.
 */
export interface Limits {
  readonly sessionsMax: number
  /** Stored answers plus waiting requests of one session. */
  readonly answersPerSessionMax: number
  /** Names of each kind (locks, codes, semaphores, sequence definitions, counters). */
  readonly namesMax: number
  readonly locksPerRequestMax: number
  /** Waiters at one name. */
  readonly queueLengthMax: number
  /** Edges that one search for a deadlock looks at. */
  readonly deadlockStepsMax: number
  /** Holders named in one refusal or read. */
  readonly holdersShownMax: number
  /** Waiters or reservations named in one read. */
  readonly entriesShownMax: number
  /** Elements of one list read. */
  readonly listMax: number
  /** Days that usage of licenses and denials are kept until `license.rules` says otherwise; 0 keeps none. */
  readonly usageDays: number
  /** Rows of usage; the oldest hours go first. */
  readonly usageRowsMax: number
  /** Refused check-outs that are remembered; the oldest go first. */
  readonly denialsMax: number
  /** Lines of the cluster's history; the oldest go first. */
  readonly historyMax: number
  /** The same while they wait for their target. */
  readonly unsentMax: number
  /** Names in the list of certificates and tokens. */
  readonly clientsMax: number
  /** Numbers whose document was sent. */
  readonly doubtsMax: number
  /** Settled reservations that are remembered; the oldest go first. */
  readonly settlementsMax: number
  /** Numbers of a sequence that a client may skip at once, unless its administrator says otherwise. */
  readonly jumpMax: number
  /** Counters or holdings that one entry works on. More of them make a job. */
  readonly stepMax: number
}

/** The protocol's bounds: another number here does not compile. */
type Wire = typeof wireLimits

export interface Limit {
  readonly max: number
  /** Whose things it counts. Below feature level 7, the cluster shares the limits of a namespace. */
  readonly of: 'request' | 'session' | 'name' | 'sequence' | 'namespace' | 'cluster'
  /** `cut`: the answer has a part, and says so. `later`: the rest follows in later entries. `skipped`: it is left undone. */
  readonly beyond: 'refused' | 'oldestGo' | 'cut' | 'later' | 'skipped'
}

/** The limits that a cluster can reach. docs/limits.md is made from it. Memory bounds the rest: see `capacity/namespaces.ts`. */
export const limitTable = {
  namesMax: { max: 10_000_000, of: 'namespace', beyond: 'refused' },
  sessionsMax: { max: 100_000, of: 'namespace', beyond: 'refused' },
  doubtsMax: { max: 100_000, of: 'namespace', beyond: 'refused' },
  floorsMax: { max: 1_000, of: 'namespace', beyond: 'refused' },
  surveyedMax: { max: 5_000, of: 'namespace', beyond: 'skipped' },
  closuresMax: { max: 10_000, of: 'namespace', beyond: 'refused' },
  patternsMax: { max: 100, of: 'namespace', beyond: 'refused' },
  jumpMax: { max: 1_000, of: 'sequence', beyond: 'refused' },
  queueLengthMax: { max: 100_000, of: 'name', beyond: 'refused' },
  answersPerSessionMax: { max: 65_536, of: 'session', beyond: 'refused' },
  locksPerRequestMax: { max: 2_000, of: 'request', beyond: 'refused' },
  deadlockStepsMax: { max: 10_000, of: 'request', beyond: 'skipped' },
  stepMax: { max: 1_000, of: 'request', beyond: 'later' },
  jobWaitSeconds: { max: 60, of: 'request', beyond: 'refused' },
  listMax: { max: 1_000, of: 'request', beyond: 'cut' },
  entriesShownMax: { max: 1_000, of: 'request', beyond: 'cut' },
  holdersShownMax: { max: 32, of: 'request', beyond: 'cut' },
  clientsMax: { max: 10_000, of: 'cluster', beyond: 'refused' },
  usersMax: { max: 1_000, of: 'cluster', beyond: 'refused' },
  sitesMax: { max: 200, of: 'cluster', beyond: 'refused' },
  rulesMax: { max: 10_000, of: 'cluster', beyond: 'refused' },
  acceptedMax: { max: 10_000, of: 'cluster', beyond: 'refused' },
  allFloorsMax: { max: 10_000, of: 'cluster', beyond: 'refused' },
  settlementsMax: { max: 65_536, of: 'cluster', beyond: 'oldestGo' },
  historyMax: { max: 1_000, of: 'cluster', beyond: 'oldestGo' },
  unsentMax: { max: 50_000, of: 'cluster', beyond: 'oldestGo' },
  usageDays: { max: 30, of: 'cluster', beyond: 'oldestGo' },
  usageRowsMax: { max: 1_000_000, of: 'cluster', beyond: 'oldestGo' },
  denialsMax: { max: 10_000, of: 'cluster', beyond: 'oldestGo' },
} as const satisfies Record<keyof Limits, Limit> & Record<string, Limit>

export const defaultLimits: Limits = Object.fromEntries(
  Object.entries(limitTable).map(([name, { max }]) => [name, max]),
) as Record<keyof typeof limitTable, number>

export const ACCEPTED_MAX = limitTable.acceptedMax.max

// Fixed by the contract with clients, not by configuration.
export const NAME_LENGTH_MAX: Wire['nameSizeMax'] = 512
/** Locks in one request below feature level 8. */
export const FEW_LOCKS_MAX = 64
/** Other clusters of the customer that may get units. */
export const SITES_MAX: Wire['sitesMax'] = limitTable.sitesMax.max
/** People who may sign in to the web pages. */
export const USERS_MAX: Wire['usersMax'] = limitTable.usersMax.max
export const PREFIX_LENGTH_MAX: Wire['prefixLengthMax'] = 64
export const SESSION_KEY_BYTES: Wire['sessionKeySize'] = 16
export const TTL_MS_MIN: Wire['ttlMinMs'] = 2_000
export const TTL_MS_MAX: Wire['ttlMaxMs'] = 600_000
export const LOCK_DELAY_MS_MAX: Wire['lockDelayMaxMs'] = 60_000
export const CODES_MAX_MAX: Wire['codesMax'] = 100_000
export const WAIT_MS_MAX: Wire['waitMaxMs'] = 86_400_000
export const PERMITS_MAX: Wire['permitsMax'] = 1_000_000_000
export const WIDTH_MAX: Wire['widthMax'] = 20
/** Authorized ranges of one counter, and ranges that a site is told of at once. */
export const RANGES_MAX: Wire['rangesMax'] = 100
export const SITE_RANGES_MAX: Wire['siteRangesMax'] = 200
/** Counters that a site reports, the runs of numbers of each, and the conflicts that a site is told of. */
export const SITE_COUNTERS_MAX: Wire['siteCountersMax'] = 200
export const SITE_SPANS_MAX: Wire['siteSpansMax'] = 16
export const SITE_CONFLICTS_MAX: Wire['siteConflictsMax'] = 50
export const RULES_MAX: Wire['rulesMax'] = limitTable.rulesMax.max
export const BLOCK_MAX: Wire['sequenceCountMax'] = 10_000
export const UTC_OFFSET_MINUTES_MAX: Wire['utcOffsetMinutesMax'] = 840
export const REASON_LENGTH_MIN: Wire['reasonLengthMin'] = 15
export const REASON_LENGTH_MAX: Wire['reasonLengthMax'] = 255
export const USAGE_DAYS_MAX: Wire['usageDaysMax'] = 90
export const UNITS_MAX: Wire['unitsMax'] = 1_000_000
export const PRIORITY_MAX: Wire['priorityMax'] = 1_000
export const LINGER_MS_MAX: Wire['lingerMaxMs'] = 86_400_000
export const IDLE_MS_MAX: Wire['idleMaxMs'] = 604_800_000
export const COOL_DOWN_MS_MAX: Wire['coolDownMaxMs'] = 86_400_000
export const BORROW_DAYS_MAX: Wire['borrowDaysMax'] = 90
/** How often one user may borrow one unit at a time, on several machines. */
export const BORROWS_PER_SEAT_MAX = 16
export const LICENSE_HOLDERS_SHOWN_MAX = 20
/** Companies whose value of one metric is kept. */
export const METRIC_SOURCES_MAX = 1_000
export const METRIC_MAX: Wire['metricMax'] = 1_000_000_000_000
/** Versions of the administrator's rules that are kept. */
export const RULE_VERSIONS_MAX: Wire['ruleVersionsMax'] = 50
export const PARTS_PER_BUNDLE_MAX: Wire['bundlePartsMax'] = 16

/** Namespaces that a named unit remembers. In further ones, its user is listed only while signed in. */
export const SEAT_NAMESPACES_MAX = 2_000
/** A counter with so many numbers in doubt sets no more aside for stored documents: a long import needs a jump. */
export const SET_ASIDE_MAX = 1_000
