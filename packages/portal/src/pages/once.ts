// A double click, or Enter pressed twice, must not send an action twice.

const running = new Map<string, Promise<unknown>>()
/** True if an action has been sent since the last single click. */
let hasActed = false

/** Sends a request that changes something. While it waits for its answer, the same request gets that answer too. */
export function once<T>(request: string, send: () => Promise<T>): Promise<T> {
  hasActed = true
  const answer = running.get(request) ?? send().finally(() => running.delete(request))
  running.set(request, answer)
  return answer as Promise<T>
}

/**
 * Drops the second click of a double click whose first click has sent an action. The answer may have arrived between
 * the two, and the second click would then hit an emptied form or another button.
 */
export function dropSecondClicks(): void {
  const onClick = (event: MouseEvent) => {
    if (event.detail === 1) hasActed = false
    if (event.detail < 2 || !hasActed) return
    event.preventDefault()
    event.stopImmediatePropagation()
  }
  addEventListener('click', onClick, { capture: true })
}
