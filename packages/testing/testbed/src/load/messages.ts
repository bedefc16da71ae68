import type { Call, Client } from '@tranca/observe'
import type { Kind } from '../kinds.ts'
import type { TlsFiles } from '../tls.ts'

/** The clients of one process of the load. */
export interface LoadPart {
  readonly addresses: readonly string[]
  readonly tls: TlsFiles | undefined
  /** Command of a driver that stands for the library; undefined: the library itself. */
  readonly driver: string | undefined
  /** Gateways: clients speak HTTP with them; undefined: they connect to members. */
  readonly http: readonly string[] | undefined
  /** Numbers of the clients, and what each does. */
  readonly clients: readonly { readonly number: number; readonly kind: Kind }[]
  readonly locks: number
  readonly seed: number
  /** Each client begins a task so often; undefined: a short pause after each answer. */
  readonly everyMs: number | undefined
}

/** One task of a client that works by a schedule, on the clock that all processes share. */
export interface Task {
  readonly kind: Kind
  /** When it was due. If the task before it was late, it began later. */
  readonly dueMs: number
  readonly endMs: number
  readonly ok: boolean
}

/** Moments at which answers came, by kind; on the clock that all processes share. */
export type AnswerTimes = Partial<Record<Kind, number[]>>

/** What clients saw, and what should not have happened to them. */
export interface Seen {
  readonly clients: readonly Client[]
  readonly calls: readonly Call[]
  readonly surprises: readonly string[]
}

export type LoadCommand =
  | { readonly kind: 'open'; readonly part: LoadPart }
  /** Answered when each kind has so many answers to requests that were made after a moment. */
  | { readonly kind: 'until'; readonly afterMs: number; readonly answers: number }
  /** Answers since the last time this was asked. */
  | { readonly kind: 'take' }
  /** The tasks that have ended since the last time this was asked. */
  | { readonly kind: 'tasks' }
  /** `cut`: without a word to the cluster, and without waiting for answers. */
  | { readonly kind: 'stop'; readonly how: 'inOrder' | 'cut' }

export type LoadAnswer =
  | { readonly kind: 'done' }
  | { readonly kind: 'times'; readonly times: AnswerTimes }
  | { readonly kind: 'tasks'; readonly tasks: readonly Task[] }
  | { readonly kind: 'seen'; readonly seen: Seen }
  | { readonly kind: 'failed'; readonly reason: string }

/** Commands are answered in any order. */
export interface Numbered<T> {
  readonly id: number
  readonly body: T
}
