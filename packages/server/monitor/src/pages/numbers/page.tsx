import { SearchField } from '@tranca/web'
import type { NamespaceSummary } from '../../api/numbers.ts'
import { Banners } from '../banners.tsx'
import { useMonitor } from '../context.ts'
import { Loading } from '../loading.tsx'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { Verdict } from '../verdict.tsx'
import { Counters } from './counters.tsx'
import { Lookup } from './lookup.tsx'
import { OpenList } from './open-list.tsx'
import { SettlePanel } from './settle-panel.tsx'
import { useFresh } from './use-fresh.ts'
import { useSettlement } from './use-settlement.ts'

const filterNames = ['name', 'company', 'branch', 'namespace'] as const

/** The page about document numbers. It begins with the counters, unless something must be repaired. */
export function NumbersPage({ query }: PageProps) {
  const { texts } = useMonitor()
  const words = texts.numbers
  const settling = useSettlement()
  const filters = Object.fromEntries(filterNames.map((name) => [name, query.get(name) ?? '']))
  const { value: namespaces, trouble } = useFresh<readonly NamespaceSummary[]>('namespaces?namespace=')
  const isPlanning = (settling.plan ?? settling.asked) !== undefined
  const beginsWithRepair =
    (settling.applied ?? settling.interrupted) !== undefined ||
    namespaces?.some(({ steps, open }) => steps + open > 0)
  // The keys let each panel keep its state when the order changes.
  const repair = <SettlePanel key="repair" settling={settling} namespace={filters.namespace!} />
  const open = <OpenList key="open" settling={settling} filters={filters} />
  const counters = <Counters key="counters" query={query} />
  const search = (
    <div key="search" class="actions">
      <span class="quiet">{words.showOnly}</span>
      {filterNames.map((name) => (
        <SearchField
          key={name}
          name={name}
          look="find"
          label={`${words.showOnly} ${words.options[name]}`}
          hint={words.options[name]}
          value={filters[name]!}
        />
      ))}
    </div>
  )
  const panels = beginsWithRepair ? [repair, search, open, counters] : [search, counters, open, repair]
  return (
    <>
      <PageHead title={texts.pages.numbers}>
        <Lookup filters={filters} />
      </PageHead>
      <div class="stack numbers">
        <Verdict only="numbers" />
        <Banners />
        {namespaces === undefined && trouble === '' ? <Loading /> : isPlanning ? [repair] : panels}
      </div>
    </>
  )
}
