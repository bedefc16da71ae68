import { useEffect, useState } from 'preact/hooks'
import type { Server } from './ask.ts'

export interface ServerAnswer<T> {
  /** The last answer, or undefined until the first. */
  readonly value: T | undefined
  readonly trouble: string
  /** Asks again, after something has changed. */
  readonly reload: () => void
}

/** The time after which a request counts as lost. The server's address may have moved to another machine. */
const patienceMs = 20_000

/** What the server answers at a path. It is asked again every ten seconds; a failure keeps the last answer. */
export function useAnswer<T>(server: Server, path: string): ServerAnswer<T> {
  const [wish, setWish] = useState(0)
  const [state, setState] = useState<{ path: string; value?: T; trouble: string }>({ path, trouble: '' })
  useEffect(() => {
    let last: { readonly stop: AbortController; readonly sinceMs: number } | undefined
    const ask = async () => {
      // Only one request runs at a time, because two could be answered in the wrong order.
      if (last !== undefined && performance.now() - last.sinceMs < patienceMs) return
      last?.stop.abort()
      const own = { stop: new AbortController(), sinceMs: performance.now() }
      last = own
      try {
        const value = await server.ask<T>(path, { signal: own.stop.signal })
        setState({ path, value, trouble: '' })
      } catch (error) {
        if (own.stop.signal.aborted) return
        setState((before) => ({ ...before, trouble: (error as Error).message }))
      } finally {
        if (last === own) last = undefined
      }
    }
    void ask()
    const timer = setInterval(() => void ask(), againMs)
    return () => {
      clearInterval(timer)
      last?.stop.abort()
    }
  }, [server, path, wish])
  return {
    value: state.path === path ? state.value : undefined,
    trouble: state.trouble,
    reload: () => setWish((count) => count + 1),
  }
}

const againMs = 10_000
