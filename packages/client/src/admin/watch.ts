import type { Change } from '@tranca/protocol'
import { WatchCompactedError } from '../errors.ts'
import type { RequestOf } from '../operations.ts'

export interface WatchOptions {
  readonly namespace: string
  /**
   * The kinds of event to receive, for example `lock.granted`. If the list is empty or missing, all kinds are received.
   */
  readonly kinds?: readonly string[]
  /** If set, the watch receives only events of locks and other resources whose name starts with this prefix. */
  readonly prefix?: string
  /** The revision of the first event to receive. By default, the watch receives only new events. */
  readonly fromRevision?: number
  readonly signal?: AbortSignal
}

/** The methods with which a watch starts and stops itself on the admin client's connection to the leader. */
export interface WatchHost {
  startWatch(watch: Watch, request: RequestOf<'watch.start'>): void
  stopWatch(watch: Watch): void
  readonly bufferMax: number
}

/**
 * Delivers the cluster's events, each once and in order, even across broken connections and changes of leader. If
 * events were missed and the cluster no longer stores them, the iteration throws WatchCompactedError
 * (rule O23 in docs/internals/invariants.md).
 *
 * Memory use is limited for a slow reader: when the buffer is full, the watch is stopped at the cluster, and it later
 * continues from the same revision.
 */
export class Watch implements AsyncIterable<Change> {
  readonly #host: WatchHost
  readonly #options: WatchOptions
  /**
   * The first event revision that the watch has not received yet. Without `fromRevision`, it is undefined until the
   * cluster has accepted the watch.
   */
  #nextRevision: number | undefined
  #buffer: Change[] = []
  #head = 0
  #reader: { resolve: (result: IteratorResult<Change>) => void; reject: (error: Error) => void } | undefined
  #paused = false
  #end: { readonly error: Error | undefined } | undefined
  readonly #started: Promise<void>
  #settleStart!: (error?: Error) => void
  readonly #onAbort = () => this.close()

  constructor(host: WatchHost, options: WatchOptions) {
    this.#host = host
    this.#options = options
    this.#nextRevision = options.fromRevision
    this.#started = new Promise((resolve, reject) => {
      this.#settleStart = (error) => (error === undefined ? resolve() : reject(error))
    })
    this.#started.catch(() => undefined)
    if (options.signal?.aborted) {
      this.#settleStart()
      this.#end = { error: undefined }
      return
    }
    options.signal?.addEventListener('abort', this.#onAbort)
    this.start()
  }

  /**
   * The first event revision that has not been read from this watch yet. Another watch can continue from this revision
   * without missing an event.
   */
  get nextRevision(): number | undefined {
    return this.#buffer[this.#head]?.revision ?? this.#nextRevision
  }

  /**
   * Resolves when the cluster has accepted the watch, or when the watch is closed before that. The watch delivers every
   * event from then on. So wait for this promise before you read the current state.
   *
   * @throws RefusedError, WatchCompactedError
   */
  started(): Promise<void> {
    return this.#started
  }

  close(): void {
    this.#finish(undefined)
  }

  [Symbol.asyncIterator](): AsyncIterator<Change> {
    return {
      next: () => this.#next(),
      return: async () => {
        this.close()
        return { done: true, value: undefined }
      },
    }
  }

  /**
   * Asks the cluster for all events that this watch has not received yet. The admin client calls this again for each
   * new leader.
   */
  start(): void {
    if (this.#end !== undefined || this.#paused) return
    this.#host.startWatch(this, watchRequest(this.#options, this.#nextRevision))
  }

  /** Called when the cluster has accepted the watch. The events after `revision` will follow. */
  onStarted(revision: number): void {
    this.#nextRevision ??= revision + 1
    this.#settleStart()
  }

  /** Called when the node reports that it has sent all events of this watch up to `revision`. */
  onProgress(revision: number): void {
    if (this.#end !== undefined || this.#paused) return
    this.#nextRevision = Math.max(this.#nextRevision ?? 0, revision + 1)
  }

  onChange(change: Change): void {
    if (this.#end !== undefined || this.#paused) return
    if (this.#nextRevision !== undefined && change.revision < this.#nextRevision) return
    this.#nextRevision = change.revision + 1
    if (this.#reader !== undefined) {
      const { resolve } = this.#reader
      this.#reader = undefined
      resolve({ done: false, value: change })
      return
    }
    this.#buffer.push(change)
    if (this.#buffer.length - this.#head >= this.#host.bufferMax) {
      this.#paused = true
      this.#host.stopWatch(this)
    }
  }

  /**
   * Called when the node has ended the watch, or could not start it from the requested revision. The watch restarts,
   * unless the cluster has deleted the events that it needs.
   */
  onLost(event: { readonly reason: string; readonly oldest?: number | undefined }): void {
    const from = this.#nextRevision ?? 0
    const gone = event.reason === 'compacted' && (event.oldest === undefined || event.oldest > from)
    if (gone) this.#finish(new WatchCompactedError(from, { oldest: event.oldest }))
    else this.start()
  }

  /** Ends the watch with the given error. Events that are already in the buffer can still be read. */
  fail(error: Error | undefined): void {
    this.#finish(error)
  }

  #finish(error: Error | undefined): void {
    if (this.#end !== undefined) return
    this.#end = { error }
    this.#settleStart(error)
    this.#options.signal?.removeEventListener('abort', this.#onAbort)
    this.#host.stopWatch(this)
    const reader = this.#reader
    this.#reader = undefined
    if (reader === undefined) return
    this.#end = { error: undefined }
    if (error === undefined) reader.resolve({ done: true, value: undefined })
    else reader.reject(error)
  }

  #next(): Promise<IteratorResult<Change>> {
    const change = this.#buffer[this.#head]
    if (change !== undefined) {
      this.#head++
      if (this.#head === this.#buffer.length) this.#onDrained()
      return Promise.resolve({ done: false, value: change })
    }
    if (this.#end !== undefined) {
      const { error } = this.#end
      this.#end = { error: undefined }
      return error === undefined ? Promise.resolve({ done: true, value: undefined }) : Promise.reject(error)
    }
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject }
    })
  }

  #onDrained(): void {
    this.#buffer = []
    this.#head = 0
    if (!this.#paused) return
    this.#paused = false
    this.start()
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close()
  }
}

export function watchRequest(
  { namespace, kinds = [], prefix = '' }: WatchOptions,
  fromRevision: number | undefined,
): RequestOf<'watch.start'> {
  return { op: 'watch.start', namespace, kinds, prefix, fromRevision, progress: true }
}
