/**
 * The result of a drill, as `tranca drill -o json` prints it. Each `atMs` counts from the moment when the drill began
 * to send requests. `null` means that the drill could not determine the value.
 */
export interface DrillReport extends Figures {
  readonly verdict: Verdict
  /** The reasons why the drill did not pass. */
  readonly reasons: readonly Reason[]
  readonly mode: Mode
  /** The time at which the drill began to send requests, in ISO 8601 format. */
  readonly startedAt: string
  readonly durationMs: number
  /** The time for which the drill's own process did not run. No other time in the report includes it. */
  readonly suspendedMs: number
  /** The releases of Tranca at the first leader, and of the drill. */
  readonly release: { readonly cluster: string; readonly drill: string }
  /** The name of the machine on which the drill ran. */
  readonly host: string
  readonly cluster: string
  /** The addresses that the user has given to the drill. */
  readonly addresses: readonly string[]
  /** The ports at these addresses that did not answer at the start, and that the drill has therefore not tested. */
  readonly untested: readonly Port[]
  readonly members: readonly string[]
  /** Each member's own address for clients. */
  readonly machines: readonly { readonly member: string; readonly address: string }[]
  /** The user's command that causes a fault, in the mode `command`. */
  readonly command: string | null
  readonly namespace: string
  /** The product of which the drill took licenses, if the user named one. */
  readonly product: string | null
  /** The requests per second that the drill tried to send. In the mode `capacity`, each step has its own rate. */
  readonly wanted: number | null
  readonly silences: readonly Silence[]
  readonly addressSilences: readonly AddressSilence[]
  readonly absences: readonly Absence[]
  /** The longest period without answers that still lets the drill pass. */
  readonly maxSilenceMs: number
  readonly faults: readonly Fault[]
  /** How many sequence numbers, locks, fencing tokens and licenses the cluster granted to a client and then forgot. */
  readonly lost: number
  /** How many sequence numbers, exclusive locks, fencing tokens and license grants the cluster gave out twice. */
  readonly twice: number
  /** The details of the first cases in which the cluster lost something, or gave it out twice. */
  readonly findings: readonly Finding[]
  readonly timeline: Timeline
  /** The results for each request rate that the mode `capacity` has tried. The list is empty in the other modes. */
  readonly steps: readonly Step[]
  /** The highest rate that was kept in the mode `capacity`, or 0. It is null if the cluster's limit was not reached. */
  readonly capacity: number | null
  /**
   * What the drill left in the cluster and could not undo: its test namespace, or a member that it has drained.
   * The next drill tries again to remove the namespace, and a drain expires by itself.
   */
  readonly leftBehind: readonly Leftover[]
  /** The namespaces of earlier drills that this run has removed. */
  readonly cleaned: readonly string[]
  /** False if the drill could not write to the cluster's history, which only an administrator may do. */
  readonly isInHistory: boolean
}

/** The rates and delays of one period. A delay counts from the moment when the request was due. */
export interface Figures {
  readonly answers: number
  /** The number of requests that were sent, and got no answer. They count neither as lost nor as given twice. */
  readonly unanswered: number
  /** The number of requests that were due, and never sent, because too many others were still open. */
  readonly unsent: number
  /** The average number of answers per second. */
  readonly rate: number
  /** The average number of whole invoices per second, each with its lock and its gapless number. */
  readonly invoiceRate: number
  readonly medianMs: number | null
  readonly p99Ms: number | null
}

export type Verdict = 'passed' | 'failed' | 'undecided'

/**
 * The mode of a drill says who causes the faults: a person (`wait`), the drill by promoting and draining members
 * (`planned`), or the user's command (`command`). The modes `load` and `capacity` cause no faults.
 */
export type Mode = 'wait' | 'planned' | 'command' | 'load' | 'capacity'

/** The reason codes that give a drill the verdict `failed`. Any other reason gives the verdict `undecided`. */
export const failures = [
  'lost',
  'twice',
  'silenceTooLong',
  'noRecovery',
  'addressDead',
  'addressTooLong',
  'noHardlock',
  'notBack',
] as const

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
    | 'stillAway'
    | 'hardlockLost'
    | 'stillDrained'
    | 'rateNotKept'
    | 'suspended'
  /**
   * The detail depends on the reason code, and is absent for the codes that are not listed here.
   * - `away`, `noHardlock`, `notBack`, `stillAway`, `hardlockLost`, `stillDrained`: members, separated by commas.
   * - `addressDead`, `addressTooLong`: addresses with their ports, separated by commas.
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
  /** Whether the new leader has proved that it has its hardlock. `none` means that the cluster requires no hardlock. */
  readonly hardlock: 'proved' | 'notProved' | 'none' | 'unknown'
}

/** An address as `host:port`, and whether it serves the client libraries or HTTP. */
export interface Port {
  readonly address: string
  readonly port: 'client' | 'http'
}

/** A period in which new connections to a given address got no answer. */
export interface AddressSilence extends Port {
  readonly atMs: number
  readonly lengthMs: number
  /** True if the address did not come back, although the drill has waited for it. */
  readonly isDead: boolean
}

/** A period in which a voting member did not work. */
export interface Absence {
  readonly member: string
  readonly atMs: number
  readonly lengthMs: number
  /** False if the member was still away at the end of the drill. */
  readonly isBack: boolean
}

/**
 * A fault during the drill. The kind `observed` means that a member stopped leading or answering without the drill's
 * action. The drill itself causes the other kinds.
 */
export interface Fault {
  readonly atMs: number
  readonly kind: 'promote' | 'drain' | 'command' | 'observed'
  readonly member: string | null
  /** The error, if the drill tried to cause this fault and failed. */
  readonly error?: string
}

export interface Finding {
  readonly atMs: number
  readonly kind: 'lost' | 'twice'
  readonly thing: 'number' | 'lock' | 'token' | 'license'
  /** The name of the sequence, lock or licensed product in which the drill found a loss or a duplicate. */
  readonly name: string
  /** The sequence number, fencing token or license grant id that was lost or given out twice. */
  readonly value: string
}

/**
 * The response times over the course of the drill. A longer drill has a longer interval between its points, so the
 * number of points is bounded.
 */
export interface Timeline {
  readonly stepMs: number
  /** The drill's response times, with one point for each interval of `stepMs` in which answers arrived. */
  readonly points: readonly TimelinePoint[]
}

export interface TimelinePoint {
  readonly atMs: number
  readonly answers: number
  readonly meanMs: number
  readonly maxMs: number
}

export interface Step extends Figures {
  readonly atMs: number
  /** The requests per second that the drill tried to send. */
  readonly wanted: number
}

export interface Leftover {
  readonly kind: 'namespace' | 'drained'
  /** The name of the namespace that was not removed, or of the member that is still drained. */
  readonly name: string
  /** The code of the error that prevented the removal. */
  readonly cause: string
}
