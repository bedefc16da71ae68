import { Icon } from '@tranca/web'
import { to, useMonitor } from './context.ts'
import { mayOpen } from './page-scopes.ts'
import { type MonitorPage, pages } from './pages.ts'
import { useUnusedPages } from './unused-pages.ts'

/** The topic of the findings that each entry of the menu counts. */
const topics: Partial<Record<MonitorPage['group'], string>> = {
  numbers: 'numbers',
  locks: 'locks',
  licenses: 'products',
  contract: 'license',
  cluster: 'cluster',
}

export function Menu({ page }: { page: MonitorPage | undefined }) {
  const { texts, now, me } = useMonitor()
  const open = pages.filter(({ name }) => mayOpen(me, name))
  const entries = open.filter(({ group }, at) => open[at - 1]?.group !== group)
  return (
    <nav class="nav" id="nav" aria-label={texts.menu}>
      <a class="close" href="#page" aria-label={texts.close}>
        <Icon name="close" />
      </a>
      <ul>
        {entries.map(({ name, group }) => {
          const found =
            now?.cards
              .map(({ finding }) => finding)
              .filter(({ topic, level }) => topic === topics[group] && level !== 'info') ?? []
          const tone = found.some(({ level }) => level === 'bad') ? 'bad' : 'warn'
          return (
            <li key={group}>
              <a
                href={to(name === 'overview' ? '' : name)}
                aria-current={page?.group === group ? 'true' : undefined}
              >
                {texts.groups[group]}
                {found.length > 0 && <span class={`count ${tone}`}>{found.length}</span>}
              </a>
            </li>
          )
        })}
      </ul>
    </nav>
  )
}

/** The tabs of the pages that share one entry of the menu. */
export function Tabs({ page }: { page: MonitorPage }) {
  const { texts, format, now, me } = useMonitor()
  const unused = useUnusedPages(page.group).filter((name) => name !== page.name)
  const tabs = pages.filter(
    ({ name, group }) => group === page.group && mayOpen(me, name) && !unused.includes(name),
  )
  const refused = now?.figures?.refused ?? 0
  if (tabs.length === 1) return null
  return (
    <nav class="tabs" aria-label={texts.groups[page.group]}>
      {tabs.map(({ name }) => (
        <a key={name} href={to(name)} aria-current={name === page.name ? 'page' : undefined}>
          {texts.pages[name]}
          {name === 'refusals' && refused > 0 && <span class="count">{format.number(refused)}</span>}
        </a>
      ))}
    </nav>
  )
}
