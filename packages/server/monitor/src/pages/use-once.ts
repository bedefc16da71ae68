import { useEffect, useState } from 'preact/hooks'
import { useMonitor } from './context.ts'

/** Reads what a dialog asks about. It is not read again, because it must not change while somebody decides. */
export function useOnce<T>(path: string | undefined): { readonly value?: T; readonly trouble: string } {
  const { server } = useMonitor()
  const [state, setState] = useState<{ value?: T; trouble: string }>({ trouble: '' })
  useEffect(() => {
    if (path === undefined) return
    server.ask<T>(path).then(
      (value) => setState({ value, trouble: '' }),
      (error: Error) => setState({ trouble: error.message }),
    )
  }, [server, path])
  return state
}
