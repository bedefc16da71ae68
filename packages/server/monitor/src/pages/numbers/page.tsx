import { SearchField } from '@tranca/web'
import { Banners } from '../banners.tsx'
import { useMonitor } from '../context.ts'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { Verdict } from '../verdict.tsx'
import { Counters } from './counters.tsx'
import { Lookup } from './lookup.tsx'
import { OpenList } from './open-list.tsx'
import { SettlePanel } from './settle-panel.tsx'
import { useSettlement } from './use-settlement.ts'

const filterNames = ['name', 'company', 'branch', 'namespace'] as const

/** All about document numbers: how to put them right, what is open, and each counter. */
export function NumbersPage({ query }: PageProps) {
  const { texts } = useMonitor()
  const words = texts.numbers
  const settling = useSettlement()
  const filters = Object.fromEntries(filterNames.map((name) => [name, query.get(name) ?? '']))
  return (
    <>
      <PageHead title={texts.pages.numbers}>
        <Lookup filters={filters} />
      </PageHead>
      <div class="stack numbers">
        <Verdict only="numbers" />
        <Banners />
        <SettlePanel settling={settling} namespace={filters.namespace!} />
        {(settling.plan ?? settling.choice) === undefined && (
          <>
            <div class="actions">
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
            <OpenList settling={settling} filters={filters} />
            <Counters query={query} />
          </>
        )}
      </div>
    </>
  )
}
