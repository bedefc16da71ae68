import { useEffect, useState } from 'preact/hooks'
import { Icon } from './icon.tsx'

interface Toast {
  readonly id: number
  readonly tone: 'ok' | 'bad'
  readonly title: string
  readonly text: string
}

const shownMs = 8_000
const listeners = new Set<(toast: Toast) => void>()
let lastId = 0

/** Says for some seconds what has happened. Errors stay until they are closed. */
export function toast(title: string, text = '', tone: Toast['tone'] = 'ok'): void {
  const made = { id: ++lastId, tone, title, text }
  for (const listener of listeners) listener(made)
}

export function Toasts({ close }: { close: string }) {
  const [toasts, setToasts] = useState<readonly Toast[]>([])
  useEffect(() => {
    const drop = (id: number) => setToasts((all) => all.filter((one) => one.id !== id))
    const add = (made: Toast) => {
      const isOther = ({ title, text }: Toast) => title !== made.title || text !== made.text
      setToasts((all) => [...all.filter(isOther).slice(-2), made])
      if (made.tone === 'ok') setTimeout(() => drop(made.id), shownMs)
    }
    listeners.add(add)
    return () => {
      listeners.delete(add)
    }
  }, [])
  return (
    <div class="toasts" role="status">
      {toasts.map(({ id, tone, title, text }) => (
        <div class={`toast ${tone}`} key={id}>
          <Icon name={tone} />
          <div>
            <p class="strong">{title}</p>
            {text !== '' && <p>{text}</p>}
          </div>
          <button
            class="button quiet icon-only small"
            type="button"
            aria-label={close}
            onClick={() => setToasts((all) => all.filter((one) => one.id !== id))}
          >
            <Icon name="close" />
          </button>
        </div>
      ))}
    </div>
  )
}
