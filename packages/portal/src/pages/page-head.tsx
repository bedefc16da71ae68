import { Icon } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import { listPath, usePortal } from './context.ts'

/** The head of a page, with its title, a subtitle and its actions. */
export function PageHead({
  title,
  aside,
  children,
}: {
  title: ComponentChildren
  aside?: ComponentChildren
  children?: ComponentChildren
}) {
  return (
    <div class="page-head">
      <h1>{title}</h1>
      {aside !== undefined && <span class="quiet">{aside}</span>}
      {children !== undefined && <div class="actions">{children}</div>}
    </div>
  )
}

/** Exports the whole result of the filters, not only the page. */
export function ExportLink({ list, query, label }: { list: string; query: URLSearchParams; label?: string }) {
  const { texts, format, me } = usePortal()
  const asked = new URLSearchParams(query)
  for (const name of ['page', 'size']) asked.delete(name)
  if (me.company !== undefined) asked.set('company', me.company.taxId)
  asked.set('format', 'csv')
  asked.set('language', format.language)
  asked.set('zone', Intl.DateTimeFormat().resolvedOptions().timeZone)
  return (
    <a class="button hide-narrow" href={`${listPath(list)}?${asked}`} download={`${list}.csv`}>
      <Icon name="export" />
      {label ?? texts.export}
    </a>
  )
}
