import { useLive, useSeconds } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import { oldestListMs, useMonitor } from './context.ts'

/** Title of a page, how fresh its data is, and its actions. */
export function PageHead({ title, children }: { title: string; children?: ComponentChildren }) {
  return (
    <div class="page-head">
      <h1>{title}</h1>
      <Freshness />
      {children !== undefined && <div class="actions">{children}</div>}
    </div>
  )
}

function Freshness() {
  const { texts, format, now, isStale } = useMonitor()
  const { nowMs } = useLive()
  useSeconds()
  if (now === undefined) return null
  const ageMs = Math.max(0, nowMs() - Math.min(now.licensesMs ?? now.atMs, oldestListMs()))
  const isOld = isStale || ageMs > 5_000
  return (
    <span class="live" data-stale={isOld || undefined}>
      {isOld ? texts.live.stale(format.ago(ageMs)) : texts.live.now(format.ago(ageMs))}
    </span>
  )
}
