import { Icon } from '@tranca/web'
import { useMonitor } from './context.ts'

/** Exports the whole result of the filters, not only the page. */
export function ExportLink({ list, query }: { list: string; query: URLSearchParams }) {
  const { texts, format } = useMonitor()
  const asked = new URLSearchParams(query)
  for (const name of ['page', 'size']) asked.delete(name)
  asked.set('format', 'csv')
  asked.set('language', format.language)
  asked.set('zone', Intl.DateTimeFormat().resolvedOptions().timeZone)
  return (
    <a class="button hide-narrow" href={`/v1/monitor/${list}?${asked}`} download>
      <Icon name="export" />
      {texts.table.export}
    </a>
  )
}
