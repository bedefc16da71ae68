import { Badge, Brand, chooseLanguage, Empty, Icon, type Language, Notice, useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import { Account } from './account.tsx'
import { Companies } from './companies.tsx'
import { base, listPath, server, to, usePortal } from './context.ts'
import { ContractEnds } from './contract-ends.tsx'
import { Invitations } from './invitations.tsx'
import { PageHead } from './page-head.tsx'
import { type PortalPage, pages } from './pages.ts'
import { useRead } from './use-read.ts'

interface FrameProps {
  readonly path: string
  readonly query: URLSearchParams
  readonly onLanguage: (language: Language) => void
}

/** What every page has around it: whose pages these are, and the menu. */
export function Frame({ path, query, onLanguage }: FrameProps) {
  const { texts, me } = usePortal()
  const own = pages.filter(({ area }) => (area === 'desk' ? me.desk !== undefined : me.company !== undefined))
  const page = path === '' ? own[0] : own.find((one) => one.path === path)
  const isChoosing = path === 'companies'
  const title = isChoosing
    ? texts.companies.choose
    : page === undefined
      ? texts.noPage
      : texts.pages[page.name]
  useEffect(() => {
    document.title = `${title} · Tranca`
  }, [title])
  const View = page?.view
  return (
    <>
      <a class="skip" href="#page">
        {texts.skip}
      </a>
      <Header isDesk={(page ?? own[0])?.area === 'desk'} onLanguage={onLanguage} />
      <div class="frame">
        <Menu pages={own} page={page} />
        <main class="page" id="page" tabIndex={-1}>
          <Invitations />
          {page?.area === 'customer' && <Waiting path={path} />}
          {page?.area === 'customer' && <ContractEnds />}
          {isChoosing ? (
            <>
              <PageHead title={title} />
              <Companies />
            </>
          ) : View === undefined ? (
            <Empty
              title={title}
              action={
                <a class="button" href={base}>
                  {texts.home}
                </a>
              }
            >
              {texts.noPageHint}
            </Empty>
          ) : (
            <View key={me.company?.taxId} query={query} />
          )}
        </main>
      </div>
    </>
  )
}

/** Shows what the customer must resolve before they can work with the portal. */
function Waiting({ path }: { path: string }) {
  const { texts, me } = usePortal()
  const { company } = me
  if (company === undefined) return null
  if (!company.hasContract) {
    return (
      <div class="first">
        <Notice
          tone="warn"
          title={texts.companies.without(company.company)}
          action={
            <a class="button small" href={to('companies')}>
              {texts.companies.switch}
            </a>
          }
        >
          <p>
            {company.contractsAt.length > 0
              ? texts.companies.contractAt(company.contractsAt.join(', '))
              : texts.companies.nowhere}
          </p>
        </Notice>
      </div>
    )
  }
  if (!me.eulaPending || path === 'terms') return null
  return (
    <div class="first">
      <Notice
        tone="warn"
        title={texts.terms.pending}
        action={
          <a class="button small" href={to('terms')}>
            {texts.terms.read}
          </a>
        }
      >
        <p>{texts.terms.pendingHint}</p>
      </Notice>
    </div>
  )
}

function Header({ isDesk, onLanguage }: { isDesk: boolean; onLanguage: FrameProps['onLanguage'] }) {
  const { texts, me } = usePortal()
  const [isOpen, setOpen] = useState(false)
  const other = texts.otherCode as Language
  return (
    <header class="top" data-state="valid">
      <Brand href={base} />
      {isDesk ? <DeskFacts /> : <CompanyFacts />}
      <div class="top-actions">
        {me.companies.length > 1 && (
          <a class="button small hide-narrow" href={to('companies')}>
            {texts.companies.switch}
          </a>
        )}
        <button
          class="button quiet small hide-narrow"
          type="button"
          lang={other}
          onClick={() => {
            chooseLanguage(other)
            onLanguage(other)
          }}
        >
          {texts.other}
        </button>
        <button
          class="button quiet icon-only"
          type="button"
          aria-label={texts.account.of(me.name)}
          title={texts.account.of(me.name)}
          onClick={() => setOpen(true)}
        >
          <Icon name="user" />
        </button>
      </div>
      <a class="button quiet icon-only menu-button" href="#nav" aria-label={texts.menu}>
        <Icon name="menu" />
      </a>
      {isOpen && <Account onClose={() => setOpen(false)} onLanguage={onLanguage} />}
    </header>
  )
}

function CompanyFacts() {
  const { texts, format, me } = usePortal()
  const { nowMs } = useLive()
  const { company } = me
  if (company === undefined) return <dl class="facts" />
  // Of several contracts, the frame shows the one that must be renewed next.
  const ending = me.contractEnds?.find(({ days }) => days > 0)
  const contractUntil = company.contractUntil && (ending?.until ?? company.contractUntil)
  const state = ending === undefined ? 'running' : 'ending'
  const isOver = contractUntil !== undefined && Date.parse(`${contractUntil}T23:59:59-03:00`) < nowMs()
  return (
    <dl class="facts" aria-label={texts.header.facts}>
      <div>
        <dt>{texts.header.company}</dt>
        <dd>
          <b class="clip">{company.company}</b>
        </dd>
      </div>
      <div class="medium">
        <dt>{texts.header.taxId}</dt>
        <dd>{company.taxId}</dd>
      </div>
      <div>
        <dt>{texts.header.contract}</dt>
        <dd>
          {contractUntil === undefined ? (
            <Badge tone="idle">{texts.header.none}</Badge>
          ) : (
            <>
              <Badge tone={isOver ? 'bad' : ending ? 'warn' : 'ok'}>
                {texts.header[isOver ? 'ended' : state]}
              </Badge>
              <span class="hide-narrow">{texts.header.until(format.calendarDay(contractUntil))}</span>
            </>
          )}
        </dd>
      </div>
      <div class="wide">
        <dt>{texts.header.role}</dt>
        <dd>{texts.roles[company.role]}</dd>
      </div>
    </dl>
  )
}

function DeskFacts() {
  const { texts, me } = usePortal()
  const { value } = useRead('keys', {})
  const key = value?.keys.find(({ state }) => state === 'signs')
  return (
    <dl class="facts" aria-label={texts.header.facts}>
      <div>
        <dt>{texts.header.desk}</dt>
        <dd>
          <b>{me.desk && texts.deskRoles[me.desk]}</b>
        </dd>
      </div>
      <div>
        <dt>{texts.header.signing}</dt>
        <dd>
          {value === undefined ? (
            <span class="bone short" />
          ) : (
            <>
              <Badge tone={value.isUp ? 'ok' : 'bad'}>
                {value.isUp ? texts.header.up : texts.header.down}
              </Badge>
              {key && <span class="code hide-narrow">{key.keyId.slice(0, 8)}</span>}
            </>
          )}
        </dd>
      </div>
    </dl>
  )
}

function Menu({ pages: own, page }: { pages: readonly PortalPage[]; page: PortalPage | undefined }) {
  const { texts, me } = usePortal()
  const counts: Readonly<Record<string, number>> = { 'desk/today': useCases(), installations: useTroubles() }
  const groups = [...new Set(own.map(({ group }) => group))]
  return (
    <nav class="nav" id="nav" aria-label={texts.menu}>
      <a class="close" href="#page" aria-label={texts.close}>
        <Icon name="close" />
      </a>
      {groups.map((group) => [
        <h2 key={group}>{group === 'company' ? me.company?.customerName : texts.groups[group]}</h2>,
        <ul key={`${String(group)} `}>
          {own
            .filter((one) => one.group === group)
            .map((one) => {
              const count = counts[one.path] ?? 0
              return (
                <li key={one.path}>
                  <a href={to(one.path)} aria-current={one === page ? 'page' : undefined}>
                    {texts.pages[one.name]}
                    {count > 0 && <span class="count warn">{count}</span>}
                  </a>
                </li>
              )
            })}
        </ul>,
      ])}
      {me.companies.length > 1 && (
        <ul class="only-narrow">
          <li>
            <a href={to('companies')}>{texts.companies.switch}</a>
          </li>
        </ul>
      )}
    </nav>
  )
}

/** Returns the count of open cases at the desk. */
function useCases(): number {
  const { me } = usePortal()
  const { beat } = useLive()
  const [count, setCount] = useState(0)
  useEffect(() => {
    if (me.desk === undefined) return
    server.ask<{ total: number }>(`${listPath('cases')}?size=1`).then(
      ({ total }) => setCount(total),
      () => undefined,
    )
  }, [beat, me.desk])
  return count
}

const troubled = new Set(['late', 'contingency', 'expired', 'duplicate', 'revoked'])

/** Returns the count of the customer's installations that need attention. */
function useTroubles(): number {
  const { me } = usePortal()
  const { beat } = useLive()
  const [count, setCount] = useState(0)
  const company = me.company?.taxId
  useEffect(() => {
    if (company === undefined) return
    server.ask<{ installations: readonly { state: string }[] }>('/v1/portal/installations').then(
      ({ installations }) => setCount(installations.filter(({ state }) => troubled.has(state)).length),
      () => undefined,
    )
  }, [beat, company])
  return count
}
