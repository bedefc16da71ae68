/** An abort signal that fires when any of several source signals fires. */
interface AnySignal {
  readonly signal: AbortSignal
  /**
   * Removes the listeners from the source signals. Call it when the combined signal is no longer needed, so that
   * long-lived sources do not keep it in memory.
   */
  release(): void
}

/**
 * Combines abort signals, like `AbortSignal.any`, but avoids two problems of that function. First, Node 20 never frees
 * a signal that was derived from a long-lived signal, such as that of the whole program. Second, Node references source
 * signals and `AbortSignal.timeout()` only weakly, so a timeout signal can be garbage-collected and never fire. The
 * listeners that this function adds keep such a signal alive.
 */
export function anySignal(sources: readonly AbortSignal[]): AnySignal {
  const any = new AbortController()
  const onAbort = ({ target }: Event): void => {
    release()
    any.abort((target as AbortSignal).reason)
  }
  const release = (): void => {
    for (const source of sources) source.removeEventListener('abort', onAbort)
  }
  const fired = sources.find(({ aborted }) => aborted)
  if (fired !== undefined) any.abort(fired.reason)
  else for (const source of sources) source.addEventListener('abort', onAbort)
  return { signal: any.signal, release }
}
