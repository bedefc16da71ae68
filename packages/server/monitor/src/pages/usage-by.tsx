import { listWords, Table, type TableColumn } from '@tranca/web'
import type { UsageRow } from '../server/lists/usage.ts'
import { to, useMonitor } from './context.ts'
import type { PageProps } from './page-props.ts'
import { amountColumns, usageChoices } from './usage-columns.tsx'

export type Consumer = 'company' | 'product' | 'feature' | 'user' | 'hour'

/** The table of license use, grouped by `by`. A click on a company shows its products. */
export function UsageBy({ query, by }: PageProps & { by: Consumer }) {
  const { texts, format, server } = useMonitor()
  const words = texts.usage
  const nameOf = ({ key, name }: UsageRow) => {
    if (by === 'product' && key === '0') return words.notInContract
    const begin = by === 'hour' ? Date.parse(key) : Number.NaN
    return Number.isNaN(begin) ? name || key || words.nobody : `${format.day(begin)}, ${format.time(begin)}`
  }
  const productsOf = (company: string) => {
    return to('companies', { by: 'companyProduct', company, days: query.get('days') ?? '' })
  }
  // Companies and users get no column for the peak, which is known only for products, features and hours.
  const isConsumer = by === 'company' || by === 'user'
  const columns: readonly TableColumn<UsageRow>[] = [
    {
      name: 'key',
      title: words.by[by],
      sorted: true,
      ...(by !== 'hour' && { filter: 'text' as const }),
      look: 'lead',
      cell: (row) =>
        by === 'company' && row.key !== '' ? <a href={productsOf(row.key)}>{nameOf(row)}</a> : nameOf(row),
    },
    ...amountColumns(words, [isConsumer ? 'inUse' : 'peak', 'unitHours', 'checkouts', 'denied']),
  ]
  return (
    <Table
      server={server}
      path="/v1/monitor/usage"
      title={words.by[by]}
      query={query}
      choices={usageChoices}
      fixed={{ sort: query.get('sort') ?? '-unitHours' }}
      columns={columns}
      rowKey={({ id }) => id}
      words={listWords(format, { ...words, count: words.counts[by] })}
      foot={by === 'company' ? words.foot : words.kept}
    />
  )
}
