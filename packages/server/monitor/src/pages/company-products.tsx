import { listWords, Table, type TableColumn } from '@tranca/web'
import type { CompanyUse } from '../server/lists/usage.ts'
import { to, useMonitor } from './context.ts'
import type { PageProps } from './page-props.ts'
import { amountColumns, usageChoices } from './usage-columns.tsx'

/** What each company uses of each product. A click on a product that is in use shows who has it. */
export function CompanyProducts({ query }: PageProps) {
  const { texts, format, server } = useMonitor()
  const words = texts.usage
  const columns: readonly TableColumn<CompanyUse>[] = [
    {
      name: 'company',
      title: words.by.company,
      sorted: true,
      filter: 'text',
      look: 'lead',
      cell: ({ company }) => company || words.nobody,
    },
    {
      name: 'product',
      title: words.by.product,
      sorted: true,
      filter: 'text',
      look: 'half',
      cell: ({ company, product, name, inUse }) => {
        const title = product === 0 ? words.notInContract : name || product
        if (inUse === 0 || company === '') return title
        return <a href={to('connections', { company, productId: product })}>{title}</a>
      },
    },
    ...amountColumns(words, ['inUse', 'unitHours', 'checkouts', 'denied']),
  ]
  return (
    <Table
      server={server}
      path="/v1/monitor/companies"
      title={words.by.companyProduct}
      query={query}
      choices={usageChoices}
      fixed={{ sort: query.get('sort') ?? '-unitHours' }}
      columns={columns}
      rowKey={({ id }) => id}
      words={listWords(format, { ...words, count: words.counts.companyProduct })}
      foot={words.foot}
    />
  )
}
