import { useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { Question, Reads, RouteAnswer } from '../api/index.ts'
import { read } from './context.ts'

export interface Known<Value> {
  /** The last answer, or undefined until the first. A failed request keeps the last one. */
  readonly value: Value | undefined
  readonly trouble: unknown
}

/** What the server answers. It is asked again with each beat of the page: after an action, and now and then. */
export function useRead<Name extends keyof Reads>(
  name: Name,
  question: Question<Name>,
): Known<RouteAnswer<Name>> {
  const { beat } = useLive()
  const asked = JSON.stringify([name, question])
  const [state, setState] = useState<Known<RouteAnswer<Name>> & { readonly asked: string }>({
    asked,
    value: undefined,
    trouble: undefined,
  })
  useEffect(() => {
    const stop = new AbortController()
    read(name, question, stop.signal).then(
      (value) => setState({ asked, value, trouble: undefined }),
      (trouble: unknown) => {
        if (stop.signal.aborted) return
        setState((before) => ({ asked, value: before.asked === asked ? before.value : undefined, trouble }))
      },
    )
    return () => stop.abort()
  }, [asked, beat])
  return state.asked === asked ? state : { value: undefined, trouble: undefined }
}
