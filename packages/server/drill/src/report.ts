/**
 * The result of a drill, as `tranca drill -o json` prints it. Each `atMs` counts from the start of the load.
 * `null` means that the drill could not find the value out.
 */
export interface DrillReport {
  readonly verdict: Verdict
  /** The reasons why the drill did not pass. */
  readonly reasons: readonly Reason[]
  readonly mode: Mode
  /** The start of the load, in the form of ISO 8601. */
  readonly startedAt: string
  readonly durationMs: number
  readonly cluster: string
  /** The addresses through which the drill reached the cluster. */
  readonly addresses: readonly string[]
  readonly members: readonly string[]
  readonly namespace: string
  /** The product of which the drill took licenses, if the user named one. */
  readonly product: string | null
  readonly answers: number
  /** Answers per second. */
  readonly rate: number
  readonly medianMs: number | null
  readonly p99Ms: number | null
  readonly silences: readonly Silence[]
  /** The longest acceptable silence. */
  readonly maxSilenceMs: number
  readonly faults: readonly Fault[]
  /** The number of answers that a client saw and that the cluster later did not have. */
  readonly lost: number
  /** The number of numbers, exclusive locks, fencing tokens and grants that were given twice. */
  readonly twice: number
  /** The number of requests without an answer. They count neither as lost nor as given twice. */
  readonly unanswered: number
  /** The first cases of `lost` and `twice`. */
  readonly findings: readonly Finding[]
  readonly timeline: Timeline
  /** The steps of the search for the capacity. The list is empty in the other modes. */
  readonly steps: readonly Step[]
  /** The highest rate of answers in the mode `capacity`. It is null if the cluster kept up with the last step. */
  readonly capacity: number | null
  /** The things that the drill could not remove. The next run tries again. */
  readonly leftBehind: readonly Leftover[]
  /** The namespaces of earlier drills that this run has removed. */
  readonly cleaned: readonly string[]
  /** False if the drill could not write to the cluster's history, which only an administrator may do. */
  readonly isInHistory: boolean
}

export type Verdict = 'passed' | 'failed' | 'undecided'

/** The source of the faults: a person, promote and drain, or the user's command. The last two modes have no faults. */
export type Mode = 'wait' | 'planned' | 'command' | 'load' | 'capacity'

/** The reasons that make a drill fail. All others leave it undecided. */
export const failures = ['lost', 'twice', 'silenceTooLong', 'noRecovery'] as const

export interface Reason {
  readonly code:
    | (typeof failures)[number]
    | 'noFault'
    | 'notReady'
    | 'away'
    | 'ownMachine'
    | 'faultFailed'
    | 'notHealthy'
    | 'interrupted'
    | 'refused'
    | 'notChecked'
  /**
   * The detail depends on the reason code, and is absent for the codes that are not listed here.
   * - `away`: the names of the absent voters, separated by commas.
   * - `ownMachine`: the name of the leader that ran on the drill's machine.
   * - `faultFailed`: an error code, or the way in which the user's command ended, such as `exit 1`.
   * - `refused`: the code of the cluster's refusal, or `sessionLost`.
   * - `notChecked`: the code of the cause that prevented the final check of the counters.
   */
  readonly detail?: string
}

/** A period in which the drill waited and got no answer, or in which the leader changed. */
export interface Silence {
  readonly atMs: number
  readonly lengthMs: number
  readonly oldLeader: string | null
  readonly newLeader: string | null
  /** The state of the new leader's hardlock. `none` means that the cluster requires no hardlock. */
  readonly hardlock: 'proved' | 'notProved' | 'none' | 'unknown'
}

/**
 * A fault during the drill. The kind `observed` means that a member stopped leading or answering without the drill's
 * action. The drill itself causes the other kinds.
 */
export interface Fault {
  readonly atMs: number
  readonly kind: 'promote' | 'drain' | 'command' | 'observed'
  readonly member: string | null
  /** The cause, if the drill could not bring the fault about. */
  readonly error?: string
}

export interface Finding {
  readonly atMs: number
  readonly kind: 'lost' | 'twice'
  readonly thing: 'number' | 'lock' | 'token' | 'license'
  /** The name of the sequence, lock or product. */
  readonly name: string
  /** The number, fencing token or grant. */
  readonly value: string
}

/** The delays over time. A longer run has a longer step, so the number of points is limited. */
export interface Timeline {
  readonly stepMs: number
  /** One point for each step in which answers arrived. */
  readonly points: readonly TimelinePoint[]
}

export interface TimelinePoint {
  readonly atMs: number
  readonly answers: number
  readonly meanMs: number
  readonly maxMs: number
}

export interface Step {
  readonly atMs: number
  /** The requests per second that the drill tried to send. */
  readonly wanted: number
  readonly rate: number
  readonly medianMs: number | null
  readonly p99Ms: number | null
}

export interface Leftover {
  readonly kind: 'namespace' | 'drained'
  /** The name of the namespace or member. */
  readonly name: string
  /** The code of the error that prevented the removal. */
  readonly cause: string
}
