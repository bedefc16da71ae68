import type { ComponentChildren } from 'preact'
import { useMonitor } from '../context.ts'

type Needs = 'keyUser' | 'admin'

/** Whether the person has the role, and a leader could take the change. */
export function useMay(needs: Needs): boolean {
  const { me, now } = useMonitor()
  return (me.role === 'admin' || me.role === needs) && now?.leader !== undefined
}

interface Props {
  readonly needs: Needs
  readonly look?: string
  /** For screen readers: what it acts on. */
  readonly of?: string
  readonly disabled?: boolean
  readonly onClick: () => void
  readonly children: ComponentChildren
}

export function RoleButton({ needs, look = 'small', of, disabled, onClick, children }: Props) {
  const { texts, now } = useMonitor()
  const may = useMay(needs)
  const why = now?.leader === undefined ? texts.header.noLeader : texts.notAllowed
  return (
    <button
      class={`button ${look}`}
      type="button"
      disabled={!may || disabled}
      title={may ? undefined : why}
      aria-label={of && `${children} ${of}`}
      onClick={onClick}
    >
      {children}
    </button>
  )
}
