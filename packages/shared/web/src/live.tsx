import { createContext } from 'preact'
import { useContext, useEffect, useState } from 'preact/hooks'

/** How fresh the data of the page is, in the time of the server. */
export interface Live {
  /** Grows with each message of the server: lists then look for changes. */
  readonly beat: number
  /** Time of the server now, epoch milliseconds: the clock of this machine may be wrong. */
  readonly nowMs: () => number
}

export const LiveContext = createContext<Live>({ beat: 0, nowMs: () => Date.now() })

export const useLive = (): Live => useContext(LiveContext)

/** Renders again every second, for ages. */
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
  /** Since when the next message is awaited: the last one, or the moment in which somebody looked at the page again. */
  readonly waitsMs: number
  readonly count: number
}

/** After this silence the connection is dead. A browser sends nothing on it, and so finds that out much later. */
const silenceMs = 6_000
const silenceMaxMs = 60_000
const retryMs = 2_000

/**
 * Messages of one kind from a stream of server-sent events, about one each second. The browser connects again by itself after
 * an end; this does so after a silence, too: an address that has moved to another machine says nothing.
 *
 * Nobody looks at a hidden tab, so it has no stream: a browser has six connections for all tabs of a server.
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
      // A server that is only slow must get its turn.
      patienceMs = Math.min(patienceMs * 2, silenceMaxMs)
      own.addEventListener(kind, (event) => {
        const last = JSON.parse((event as MessageEvent<string>).data) as T
        const nowMs = performance.now()
        patienceMs = silenceMs
        openAfter(silenceMs)
        setState(({ count }) => ({ last, heardMs: nowMs, waitsMs: nowMs, count: count + 1 }))
      })
      own.onerror = () => {
        // After an answer that is an error, the browser gives up.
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
