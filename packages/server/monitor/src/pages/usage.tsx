import { changeQuery, Notice } from '@tranca/web'
import { CompanyProducts } from './company-products.tsx'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { type Consumer, UsageBy } from './usage-by.tsx'
import { UsageCoverage } from './usage-coverage.tsx'
import { UsageDays } from './usage-days.tsx'
import { VendorButton } from './usage-vendor.tsx'

const periods = ['1', '7', '30', '90'] as const

/** Use of the last days by company, and what each company uses of each product. */
export function CompaniesPage({ query }: PageProps) {
  return <UsagePage query={query} title="companies" kinds={['company', 'companyProduct']} />
}

/** The usage log: what the cluster keeps about the use of licenses, and what the vendor has of it. */
export function UsageLogPage({ query }: PageProps) {
  return <UsagePage query={query} title="usage" kinds={['product', 'feature', 'user', 'hour', 'day']} />
}

type Kind = Consumer | 'companyProduct' | 'day'

/** The server's list for each grouping that has its own. All other groupings come from the list `usage`. */
const lists: Partial<Record<Kind, string>> = { companyProduct: 'companies', day: 'usage-days' }
/** These parameters are cleared when the grouping changes, because one list's filters and order do not fit another. */
const forget = { key: '', company: '', product: '', find: '', sort: '', page: '' }

function UsagePage({
  query,
  title,
  kinds,
}: PageProps & { title: 'companies' | 'usage'; kinds: readonly Kind[] }) {
  const { texts, now } = useMonitor()
  const words = texts.usage
  const days = periods.find((one) => one === query.get('days')) ?? '7'
  const by = kinds.find((one) => one === query.get('by')) ?? kinds[0]!
  const list = lists[by] ?? 'usage'
  const asked = new URLSearchParams(query)
  asked.set('days', days)
  if (list === 'usage') asked.set('by', by)
  else asked.delete('by')
  if (by === 'hour' && !asked.get('sort')) asked.set('sort', '-key')
  // The list by day never shows homologation, because it shows the days as the vendor counts them.
  const part = by !== 'day' && query.get('part') === 'homologation' ? 'homologation' : 'counted'
  if (part === 'counted') asked.delete('part')
  return (
    <>
      <PageHead title={texts.pages[title]}>
        <fieldset class="segments" aria-label={words.group}>
          {kinds.map((one) => (
            <button
              key={one}
              type="button"
              aria-pressed={one === by}
              onClick={() => changeQuery({ ...forget, by: one }, true)}
            >
              {words.by[one]}
            </button>
          ))}
        </fieldset>
        <fieldset class="segments" aria-label={texts.history.period}>
          {periods.map((one) => (
            <button
              key={one}
              type="button"
              aria-pressed={one === days}
              onClick={() => changeQuery({ days: one, page: '' }, true)}
            >
              {one === '1' ? words.today : texts.history.periods(Number(one))}
            </button>
          ))}
        </fieldset>
        {by !== 'day' && (
          <div class="segments">
            <button
              type="button"
              aria-pressed={part === 'homologation'}
              onClick={() => changeQuery({ part: part === 'counted' ? 'homologation' : '', page: '' }, true)}
            >
              {words.homologation}
            </button>
          </div>
        )}
        <ExportLink list={list} query={asked} />
        {title === 'usage' && <VendorButton />}
      </PageHead>
      {title === 'usage' && now?.validity?.usageTerms === 'withheld' && (
        <Notice tone="warn" title={words.withheld} />
      )}
      <div class="stack">
        {by === 'companyProduct' ? (
          <CompanyProducts query={asked} />
        ) : by === 'day' ? (
          <UsageDays query={asked} />
        ) : (
          <UsageBy query={asked} by={by} />
        )}
        <UsageCoverage part={part} />
      </div>
    </>
  )
}
