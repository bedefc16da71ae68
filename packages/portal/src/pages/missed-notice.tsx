import { Notice } from '@tranca/web'
import type { Installation } from '../api/index.ts'
import { usePortal } from './context.ts'

/** The notice for a cluster that requests authorizations and installs none of them. */
export function MissedNotice({ one: { missedSinceMs, state } }: { one: Installation }) {
  const { texts, format } = usePortal()
  if (missedSinceMs === undefined || state === 'released') return null
  return (
    <Notice tone="bad" title={texts.installations.missed(format.exact(missedSinceMs))}>
      <p>{texts.installations.missedHint}</p>
    </Notice>
  )
}
