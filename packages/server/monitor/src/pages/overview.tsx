import { describe } from '@tranca/health/texts'
import { Empty, Figure, Panel } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Figures, Now } from '../server/now.ts'
import { AttentionList } from './attention.tsx'
import { Banners } from './banners.tsx'
import { to, useMonitor } from './context.ts'
import { ExplainDialog } from './explain.tsx'
import { styleOf } from './finding-style.ts'
import { RecentIncidents } from './incidents.tsx'
import { PageHead } from './page-head.tsx'
import { isTenant, mayOpen } from './page-scopes.ts'
import { Places } from './places.tsx'
import { ShortageList } from './shortages.tsx'
import { UseCurve } from './use-curve.tsx'
import { Verdict } from './verdict.tsx'

export function OverviewPage() {
  const { texts, format, now, me } = useMonitor()
  const [isAsking, setAsking] = useState(false)
  return (
    <>
      <PageHead title={texts.pages.overview}>
        {now?.attention.some(({ code }) => code === 'licenseMissing') && (
          <a class="button" href={to('authorization', { activate: 1 })}>
            {texts.activate.button}
          </a>
        )}
        <button class="button quiet" type="button" onClick={() => setAsking(true)}>
          {texts.overview.why}
        </button>
        {mayOpen(me, 'audit') && (
          <a class="button" href={to('audit', { show: 'faults', from: '24h' })}>
            {texts.audit.link}
          </a>
        )}
        {mayOpen(me, 'history') && (
          <a class="button" href={to('history', { report: 1 })}>
            {texts.history.report}
          </a>
        )}
      </PageHead>
      {isAsking && <ExplainDialog asked={{}} onClose={() => setAsking(false)} />}
      <div class="stack">
        <Verdict />
        <Banners hasCards />
        <ShortageList shortages={now?.shortages} />
        <div class="cols-wide">
          <div class="stack">
            {now && (
              <AttentionList cards={withoutRepeats(now)} hasShortage={Boolean(now.shortages?.people)} />
            )}
            {mayOpen(me, 'audit') && <RecentIncidents />}
          </div>
          <div class="stack">
            <Places foot={now?.backup && `${describe(now.backup, styleOf(format)).title}.`} />
            {!isTenant(me) && <UseCurve />}
            {!isTenant(me) && <Refusals figures={now?.figures} />}
          </div>
        </div>
        <KeyFigures figures={now?.figures} />
      </div>
    </>
  )
}

/** Returns the cards without the warnings about full products that the list of shortages already shows. */
function withoutRepeats({ cards, shortages }: Now): Now['cards'] {
  const short = new Set(
    shortages?.rows.flatMap(({ installation, products }) =>
      products.map((product) => `${product} ${installation}`),
    ),
  )
  return cards.filter(
    ({
      finding: {
        code,
        values: { product, installation = 'production' },
      },
    }) =>
      !['productFull', 'productQueued', 'homologationFull', 'usersRefused'].includes(code) ||
      !short.has(`${product} ${installation}`),
  )
}

function KeyFigures({ figures }: { figures: Figures | undefined }) {
  const { texts, format, now, me } = useMonitor()
  const { overview, causes } = texts
  const number = (value: number | undefined) =>
    value !== undefined ? format.number(value) : now === undefined ? <span class="bone short" /> : '–'
  // The verdict also counts refusals that the list of shortages lacks, such as those for an unknown module.
  const stop = now?.verdict.licenses.reasons.find(({ code }) => code === 'everybodyRefused')
  const outside = now?.shortages && Math.max(now.shortages.people, stop?.count ?? 0)
  const notKept = now?.keepsNoRefusals && texts.refusals.notKept.none
  const fullest = figures?.fullest
  const [most] = Object.entries(figures?.refusedBy ?? {}).toSorted(([, a], [, b]) => b - a)
  return (
    <div class="figures">
      <Figure
        label={overview.outside}
        href={to('refusals')}
        value={number(outside)}
        tone={outside ? 'is-bad' : ''}
        note={outside === undefined ? notKept : outside === 0 ? overview.noneOutside : overview.outsideNote}
      />
      <Figure
        label={overview.fullest}
        href={to('licenses')}
        value={figures && fullest === undefined ? '–' : number(fullest?.used)}
        tone={fullest && fullest.used > fullest.total ? 'is-warn' : ''}
        of={fullest && overview.of(format.number(fullest.total))}
        note={fullest?.name}
      />
      {!isTenant(me) && (
        <Figure
          label={overview.refused}
          href={to('refusals')}
          value={number(figures?.refused)}
          note={
            figures?.refused === undefined
              ? notKept
              : most === undefined
                ? overview.noneRefused
                : overview.refusedMost(format.number(most[1]), causes[most[0]] ?? most[0])
          }
        />
      )}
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

function Refusals({ figures }: { figures: Figures | undefined }) {
  const { texts, format, now } = useMonitor()
  const { overview, causes } = texts
  const all = Object.entries(figures?.refusedBy ?? {}).toSorted(([, a], [, b]) => b - a)
  const most = all[0]?.[1] ?? 1
  return (
    <Panel
      title={overview.refusedBy}
      aside={all.length > 0 && <a href={to('refusals')}>{overview.seeAll}</a>}
    >
      {now?.keepsNoRefusals ? (
        <Empty title={texts.refusals.notKept.none}>{texts.refusals.notKept.noneHint}</Empty>
      ) : figures?.refusedBy === undefined ? (
        <div class="panel-body">{now === undefined ? <span class="bone" /> : '–'}</div>
      ) : all.length === 0 ? (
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
