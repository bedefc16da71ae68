import { Notice } from '@tranca/web'
import { useMonitor } from './context.ts'

/** Stands in for a part of a page until its first answer comes, or says why none came. */
export function Loading({ trouble = '' }: { trouble?: string }) {
  const { texts } = useMonitor()
  if (trouble !== '') return <Notice tone="bad" title={trouble} />
  return (
    <div class="panel loading" role="status">
      <span class="quiet">{texts.loading}</span>
      <span class="bone" />
      <span class="bone" />
    </div>
  )
}
