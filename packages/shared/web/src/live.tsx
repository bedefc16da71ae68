import { createContext } from 'preact'
import { useContext, useEffect, useState } from 'preact/hooks'

/** How fresh the data of the page is, in the time of the server. */
export interface Live {
  /** A counter that grows with each message of the server. Lists then look for changes. */
  readonly beat: number
  /** Time of the server now, epoch milliseconds: the clock of this machine may be wrong. */
  readonly nowMs: () => number
}

export const LiveContext = createContext<Live>({ beat: 0, nowMs: () => Date.now() })

export const useLive = (): Live => useContext(LiveContext)

/** Renders the component again every second, so that the ages it shows stay current. */
export function useSeconds(): void {
  const [, turn] = useState(0)
  useEffect(() => {
    const timer = setInterval(() => turn((count) => count + 1), 1_000)
    return () => clearInterval(timer)
  }, [])
}

export interface Stream<T> {
  readonly last: T | undefined
  /** When the last message came, on the clock of `performance.now()`. */
  readonly heardMs: number
  /** The time since which the next message is awaited: that of the last one, or when the tab became visible again. */
  readonly waitsMs: number
  readonly count: number
}

/** The silence after which a connection counts as dead. A browser sends nothing on it, and would notice much later. */
const silenceMs = 6_000
const silenceMaxMs = 60_000
const retryMs = 2_000

/**
 * Receives the server-sent events of one kind, about one each second. The browser reconnects after the stream ends.
 * This hook also reconnects after a silence, because an address that has moved to another machine sends nothing.
 *
 * A hidden tab has no stream, because a browser has only six connections for all tabs of a server.
 */
export function useStream<T>(path: string, kind: string): Stream<T> {
  const [state, setState] = useState<Stream<T>>(() => {
    const nowMs = performance.now()
    return { last: undefined, heardMs: nowMs, waitsMs: nowMs, count: 0 }
  })
  useEffect(() => {
    let source: EventSource | undefined
    let timer: ReturnType<typeof setTimeout> | undefined
    let patienceMs = silenceMs
    const close = () => {
      clearTimeout(timer)
      source?.close()
    }
    const openAfter = (ms: number) => {
      clearTimeout(timer)
      timer = setTimeout(open, ms)
    }
    const open = () => {
      close()
      const own = new EventSource(path)
      source = own
      openAfter(patienceMs)
      // The wait doubles with each attempt, so that a server that is only slow can still answer.
      patienceMs = Math.min(patienceMs * 2, silenceMaxMs)
      own.addEventListener(kind, (event) => {
        const last = JSON.parse((event as MessageEvent<string>).data) as T
        const nowMs = performance.now()
        patienceMs = silenceMs
        openAfter(silenceMs)
        setState(({ count }) => ({ last, heardMs: nowMs, waitsMs: nowMs, count: count + 1 }))
      })
      own.onerror = () => {
        // The stream is reopened here, because the browser gives up after an error status.
        if (own.readyState === EventSource.CLOSED) openAfter(retryMs)
      }
    }
    const look = () => {
      if (document.hidden) {
        close()
        return
      }
      patienceMs = silenceMs
      setState((before) => ({ ...before, waitsMs: performance.now() }))
      open()
    }
    look()
    document.addEventListener('visibilitychange', look)
    return () => {
      document.removeEventListener('visibilitychange', look)
      close()
    }
  }, [path, kind])
  return state
}
