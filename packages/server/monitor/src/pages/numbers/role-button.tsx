import type { ComponentChildren } from 'preact'
import { useMonitor } from '../context.ts'

type Needs = 'keyUser' | 'admin'

/** Returns true if the person has the needed role, and the cluster has a leader that could make the change. */
export function useMay(needs: Needs): boolean {
  const { me, now } = useMonitor()
  return (me.role === 'admin' || me.role === needs) && now?.leader !== undefined
}

interface Props {
  readonly needs: Needs
  readonly look?: string
  /** The name of the thing that the button acts on, for screen readers. */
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
