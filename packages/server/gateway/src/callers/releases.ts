import type { Admin, Watch } from '@tranca/client'
import type { Change, EventKind } from '@tranca/protocol'
import { limits } from '../limits.ts'

/**
 * The kinds of event that can mean that a session has stopped holding something. Every release or loss produces one of
 * these events.
 */
const KINDS: readonly EventKind[] = [
  'session.closed',
  'session.expired',
  'session.ended',
  'holding.taken',
  'lock.released',
  'code.released',
  'semaphore.released',
  'sequence.returned',
  'sequence.departed',
  'sequence.confirmed',
  'license.released',
  'license.revoked',
]

/**
 * A callback for a release or loss in a session. A call without `change` means that the watch has ended, so events may
 * have been missed.
 */
type Listener = (change?: Change) => void

interface Feed {
  readonly watch: Watch
  readonly bySession: Map<number, Set<Listener>>
  idleTimer?: NodeJS.Timeout
}

/**
 * Notifies listeners when a session releases or loses something that it held. All sessions of a namespace share one
 * watch on the cluster's events.
 */
export class Releases {
  readonly #admin: Admin
  readonly #feeds = new Map<string, Feed>()

  constructor(admin: Admin) {
    this.#admin = admin
  }

  /**
   * Subscribes a listener to the releases and losses of one session.
   *
   * @returns the watch on the cluster's events, whose start the caller must await, and a function that ends the
   *   subscription
   */
  subscribe(namespace: string, session: number, listener: Listener): { watch: Watch; stop: () => void } {
    const feed = this.#feeds.get(namespace) ?? this.#open(namespace)
    const { watch, bySession } = feed
    const listeners = bySession.getOrInsert(session, new Set()).add(listener)
    clearTimeout(feed.idleTimer)
    const stop = () => {
      listeners.delete(listener)
      if (listeners.size === 0) bySession.delete(session)
      if (bySession.size > 0) return
      feed.idleTimer = setTimeout(() => this.#close(namespace, feed), limits.releasesIdleMs).unref()
    }
    return { watch, stop }
  }

  #open(namespace: string): Feed {
    const feed: Feed = { watch: this.#admin.watch({ namespace, kinds: KINDS }), bySession: new Map() }
    this.#feeds.set(namespace, feed)
    // When the watch ends for any reason, call all its listeners without an event. They then read the ledger and
    // subscribe again.
    const onEnd = () => {
      this.#close(namespace, feed)
      for (const listeners of feed.bySession.values()) for (const listener of listeners) listener()
    }
    deliver(feed).then(onEnd, onEnd)
    return feed
  }

  #close(namespace: string, feed: Feed): void {
    if (this.#feeds.get(namespace) === feed) this.#feeds.delete(namespace)
    feed.watch.close()
  }
}

async function deliver({ watch, bySession }: Feed): Promise<void> {
  for await (const change of watch) {
    for (const listener of bySession.get(change.session) ?? []) listener(change)
  }
}
