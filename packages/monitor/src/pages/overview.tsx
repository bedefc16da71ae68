import { Empty, Figure, type Format, Icon, type IconName, Panel } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Attention, Figures } from '../server/now.ts'
import type { Texts } from '../texts/index.ts'
import { to, useMonitor } from './context.ts'
import { ExplainDialog } from './explain.tsx'
import { PageHead } from './page-head.tsx'
import { UseCurve } from './use-curve.tsx'

export function OverviewPage() {
  const { texts, now } = useMonitor()
  const [isAsking, setAsking] = useState(false)
  return (
    <>
      <PageHead title={texts.pages.overview}>
        <button class="button quiet" type="button" onClick={() => setAsking(true)}>
          {texts.overview.why}
        </button>
        <a class="button" href={to('history', { report: 1 })}>
          {texts.history.report}
        </a>
      </PageHead>
      {isAsking && <ExplainDialog asked={{}} onClose={() => setAsking(false)} />}
      <div class="stack">
        <KeyFigures figures={now?.figures} />
        <div class="cols-2">
          <AttentionList found={now?.attention} />
          <div class="stack">
            <UseCurve />
            <Refusals figures={now?.figures} />
          </div>
        </div>
      </div>
    </>
  )
}

function KeyFigures({ figures }: { figures: Figures | undefined }) {
  const { texts, format, now } = useMonitor()
  const { overview, causes } = texts
  const number = (value: number | undefined) =>
    value === undefined ? <span class="bone short" /> : format.number(value)
  const [most] = Object.entries(figures?.refusedBy ?? {}).toSorted(([, a], [, b]) => b - a)
  return (
    <div class="figures">
      <Figure
        label={overview.used}
        href={to('licenses')}
        value={number(figures?.used)}
        of={figures && overview.of(format.number(figures.total))}
        note={figures && overview.products(format.number(figures.products))}
      />
      <Figure
        label={overview.peak}
        href={to('licenses', { sort: '-peak' })}
        value={number(figures?.peak)}
        note={figures && figures.peakHourMs > 0 && overview.peakAt(format.time(figures.peakHourMs))}
      />
      <Figure
        label={overview.refused}
        href={to('refusals')}
        value={number(figures?.refused)}
        note={
          figures &&
          (most === undefined
            ? overview.noneRefused
            : overview.refusedMost(format.number(most[1]), causes[most[0]] ?? most[0]))
        }
      />
      <Figure
        label={overview.connections}
        href={to('connections')}
        value={number(figures?.connections)}
        note={now?.counts && overview.sessions(format.number(now.counts.sessions))}
      />
      <Figure
        label={overview.waiting}
        href={to('licenses', { fill: 'waiting' })}
        value={number(figures?.queued)}
        tone={figures !== undefined && figures.queued > 0 ? 'is-warn' : ''}
        note={
          now?.counts &&
          figures &&
          (now.counts.waiting <= figures.queued
            ? figures.queued === 0
              ? overview.noneWaiting
              : overview.forLicenses
            : overview.waitingNote(format.number(now.counts.waiting - figures.queued)))
        }
      />
    </div>
  )
}

const icons: Readonly<Record<Attention['level'], IconName>> = { bad: 'bad', warn: 'warn', info: 'info' }

function AttentionList({ found }: { found: readonly Attention[] | undefined }) {
  const { texts, format } = useMonitor()
  const { overview } = texts
  return (
    <Panel
      title={overview.attention}
      aside={found && found.length > 0 && <span class="quiet">{found.length}</span>}
    >
      {found?.length === 0 && (
        <Empty title={overview.allWell} isGood>
          {overview.allWellHint}
        </Empty>
      )}
      <ul class="attention">
        {found?.map((one) => {
          const { title, more, href } = wordsOf(one, texts, format)
          return (
            <li key={title}>
              <a href={href}>
                <Icon name={icons[one.level]} label={overview.levels[one.level]} tone={one.level} />
                <b>{title}</b>
                <span class="more">{more}</span>
              </a>
            </li>
          )
        })}
      </ul>
    </Panel>
  )
}

/** What a tax authority still has to hear. */
const openFilings = 'open,exported,rejected,reopened'

interface Entry {
  readonly title: string
  readonly more: string
  readonly href: string
}

function wordsOf(one: Attention, { attention, cluster, header, states }: Texts, format: Format): Entry {
  const number = (value: number) => format.number(value)
  switch (one.kind) {
    case 'validity': {
      const { state, level, validUntil } = one
      const day = format.calendarDay(validUntil)
      const title = state === 'valid' ? attention.endsSoon(day) : attention.validity(states[state] ?? state)
      const over = state === 'unlicensed' ? attention.unlicensed : attention.validityOver
      return { title, more: level === 'bad' ? over : attention.validityUntil(day), href: to('authorization') }
    }
    case 'validation':
      return {
        title: attention.validation,
        more: header.failures[one.cause] ?? one.reason,
        href: to('authorization'),
      }
    case 'full':
    case 'near': {
      const title = attention.full(`${one.product} ${one.name}`, number(one.used), number(one.total))
      const more = one.kind === 'full' ? attention.fullHint(one.queued) : attention.nearHint
      return { title, more, href: to('connections', { productId: one.product }) }
    }
    case 'address': {
      const more = cluster.addresses[one.state] ?? one.state
      return { title: attention.address(one.address, one.member), more, href: to('cluster') }
    }
    case 'inDoubt': {
      const href = to('numbering', { list: 'doubts' })
      return { title: attention.inDoubt(one.count), more: attention.inDoubtHint, href }
    }
    case 'unsettled':
    case 'issuedTwice': {
      const href =
        one.kind === 'unsettled' ? to('numbering') : to('numbering', { list: 'gaps', reason: 'issued twice' })
      return { title: attention[one.kind](one.count), more: attention[`${one.kind}Hint`], href }
    }
    case 'sequence': {
      const href = to('numbering', { sort: '-share' })
      return {
        title: attention.sequence(one.name, one.percent),
        more: attention.left(number(one.left)),
        href,
      }
    }
    case 'gaps': {
      const { count, overdue, nextMs } = one
      const title = overdue > 0 ? attention.gapsOverdue(overdue) : attention.gaps(count, format.day(nextMs))
      return { title, more: attention.gapsHint, href: to('numbering', { list: 'gaps', filing: openFilings }) }
    }
    case 'moreProducts':
      return {
        title: attention.moreProducts(one.count),
        more: attention.moreHint,
        href: to('licenses', { sort: '-percent' }),
      }
    case 'moreSequences':
      return {
        title: attention.moreSequences(one.count),
        more: attention.moreHint,
        href: to('numbering', { sort: '-share' }),
      }
    case 'restored':
      return { title: attention.restored(one.count), more: attention.restoredHint, href: to('cluster') }
    default:
      return {
        title: attention[one.kind](one.member),
        more: attention[`${one.kind}Hint`],
        href: to('cluster'),
      }
  }
}

function Refusals({ figures }: { figures: Figures | undefined }) {
  const { texts, format } = useMonitor()
  const { overview, causes } = texts
  const all = Object.entries(figures?.refusedBy ?? {}).toSorted(([, a], [, b]) => b - a)
  const most = all[0]?.[1] ?? 1
  return (
    <Panel
      title={overview.refusedBy}
      aside={all.length > 0 && <a href={to('refusals')}>{overview.seeAll}</a>}
    >
      {all.length === 0 ? (
        <Empty title={overview.noRefusals}>{overview.noRefusalsHint}</Empty>
      ) : (
        <div class="panel-body">
          <dl class="bars">
            {all.slice(0, 6).map(([cause, count]) => [
              <dt key={cause}>
                <a href={to('refusals', { cause })}>{causes[cause] ?? cause}</a>
              </dt>,
              <dd key={`${cause} bar`}>
                <svg class="meter" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true">
                  <rect class="used" width={(count / most) * 100} height="8" />
                </svg>
              </dd>,
              <dd key={`${cause} count`}>{format.number(count)}</dd>,
            ])}
          </dl>
        </div>
      )}
    </Panel>
  )
}
