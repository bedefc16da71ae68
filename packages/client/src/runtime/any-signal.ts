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
 * Combines abort signals. Unlike `AbortSignal.any`, the result can be detached from its sources at once, without
 * waiting for the garbage collector.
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
