import { Badge, Figure, SearchField, Segments, type Tone, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Case, CaseKind } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, to, usePortal } from '../context.ts'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { DeskTable } from './list-page.tsx'
import { SetupNotices } from './setup-notices.tsx'
import { SignedTermDialog } from './signed-term.tsx'

/** The color of each kind of case, the worst kind first. */
const kinds: Readonly<Record<CaseKind, Tone>> = {
  refreshFailed: 'bad',
  duplicate: 'bad',
  stillRunning: 'bad',
  heldUnits: 'warn',
  restored: 'bad',
  refusedActivation: 'bad',
  notInstalled: 'bad',
  contractEnding: 'warn',
  expiring: 'warn',
  noContact: 'warn',
  emergency: 'emergency',
  peak: 'warn',
  mailFailed: 'warn',
  request: 'info',
}

/** What somebody at the desk should look at. */
export function TodayPage({ query }: PageProps) {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.today
  const [counts, setCounts] = useState<Readonly<Record<string, number>>>()
  const [closing, setClosing] = useState<Case>()
  const [term, setTerm] = useState<string>()
  const mayWork = me.desk !== 'reader'
  const take = async ({ id }: Case) => {
    try {
      await act('takeCase', { id, seen: 'none' })
    } catch (error) {
      toast(refusalText(error, texts, format), '', 'bad')
    }
    refresh()
  }
  const chosen = query.get('kind') ?? ''
  const sentenceOf = ({ kind, facts }: Case) => {
    const { until } = facts
    const shownFacts = until === undefined ? facts : { ...facts, until: format.calendarDay(String(until)) }
    return words.sentences[kind](shownFacts, texts.clusterRefusals)
  }
  return (
    <>
      <PageHead title={texts.pages.today} aside={`${words.weekday(nowMs())}, ${format.day(nowMs())}`}>
        <a class="button" href={to('desk/emergencies')}>
          {texts.emergencies.issue}
        </a>
        <a class="button main" href={to('desk/customers', { new: 1 })}>
          {texts.customers.create}
        </a>
      </PageHead>
      <SetupNotices />
      <div class="figures four first">
        {(Object.keys(kinds) as CaseKind[]).map((kind) => {
          const count = counts?.[kind] ?? 0
          // Rare kinds of cases are shown only when they occur, because the others already fill two rows.
          if (
            [
              'refreshFailed',
              'stillRunning',
              'heldUnits',
              'restored',
              'notInstalled',
              'contractEnding',
            ].includes(kind) &&
            count === 0
          )
            return null
          return (
            <Figure
              key={kind}
              label={words.figures[kind]}
              value={counts === undefined ? <span class="bone short" /> : count}
              tone={count === 0 ? '' : kinds[kind] === 'bad' ? 'is-bad' : ''}
              href={to('desk/today', kind === chosen ? {} : { kind })}
            />
          )
        })}
      </div>
      <DeskTable
        list="cases"
        title={texts.pages.today}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'kind' }}
        rowKey={({ id }) => id}
        rowLook={({ kind }) => `two ${kinds[kind] === 'bad' ? 'full' : ''}`}
        words={words}
        onPage={(page) => {
          // The server writes the rank of a kind before its name.
          const found = Object.entries(page.counts.kind ?? {}).map(([name, count]) => [
            name.split(' ').at(-1),
            count,
          ])
          setCounts(Object.fromEntries(found))
        }}
        bar={() => (
          <>
            <Segments
              name="with"
              label={words.with}
              chosen={query.get('with') ?? ''}
              segments={[
                { value: '', title: words.all },
                { value: me.email, title: words.mine },
              ]}
            />
            <SearchField
              name="find"
              label={words.find}
              value={query.get('find') ?? ''}
              hint={words.find}
              look="find push"
            />
          </>
        )}
        columns={[
          {
            name: 'kind',
            title: words.kind,
            sorted: true,
            look: 'corner',
            cell: ({ kind, facts }) => <Badge tone={toneOf(kind, facts)}>{words.badges[kind](facts)}</Badge>,
          },
          {
            name: 'customer',
            title: words.customer,
            sorted: true,
            look: 'lead clip',
            cell: ({ customer, customerName }) =>
              customer === '' ? '–' : <a href={to('desk/customers', { id: customer })}>{customerName}</a>,
          },
          {
            name: 'installation',
            title: words.installation,
            sorted: true,
            look: 'half clip',
            cell: ({ installation, alias = '' }) =>
              installation && (
                <Two
                  first={<a href={to('desk/installations', { id: installation })}>{alias}</a>}
                  second={<span class="code">{installation}</span>}
                />
              ),
          },
          {
            name: 'what',
            title: words.what,
            look: 'wrap line',
            cell: (one) => sentenceOf(one),
          },
          {
            name: 'since',
            title: words.since,
            sorted: true,
            look: 'num low',
            cell: ({ sinceMs }) => (
              <span title={format.exact(sinceMs)}>{format.moment(sinceMs, nowMs())}</span>
            ),
          },
          {
            name: 'with',
            title: words.with,
            sorted: true,
            cell: (one) => one.with ?? <span class="quiet">{words.nobody}</span>,
          },
          {
            name: 'actions',
            title: '',
            look: 'line',
            cell: (one) => (
              <div class="row-actions">
                {one.facts.kind === 'clone' && (
                  <button
                    class="button small"
                    type="button"
                    disabled={!mayWork}
                    aria-label={`${texts.signedTerm.see} ${one.customerName}`}
                    onClick={() => setTerm(one.id.split(' ')[1])}
                  >
                    {texts.signedTerm.see}
                  </button>
                )}
                {one.with === undefined ? (
                  <button
                    class="button small"
                    type="button"
                    disabled={!mayWork}
                    aria-label={`${words.take} ${one.customerName}`}
                    onClick={() => void take(one)}
                  >
                    {words.take}
                  </button>
                ) : (
                  <button
                    class="button small"
                    type="button"
                    disabled={!mayWork}
                    aria-label={`${words.close} ${one.customerName}`}
                    onClick={() => setClosing(one)}
                  >
                    {words.close}
                  </button>
                )}
              </div>
            ),
          },
        ]}
      />
      {term !== undefined && <SignedTermDialog request={term} onClose={() => setTerm(undefined)} />}
      {closing && (
        <AskDialog
          title={words.closeTitle(words.badges[closing.kind](closing.facts), closing.customerName)}
          sub={sentenceOf(closing)}
          fields={[
            {
              name: 'answer',
              kind: 'area',
              label: closing.kind === 'request' ? words.answer : words.note,
              hint: closing.kind === 'request' ? words.answerHint : words.noteHint,
            },
          ]}
          action={words.close}
          onAction={async ({ answer = '' }) => {
            await act('closeCase', {
              id: closing.id,
              seen: closing.revision,
              answer: answer.replaceAll(/\s*\n\s*/g, ' '),
            })
            setClosing(undefined)
            refresh()
            toast(words.closed)
          }}
          onClose={() => setClosing(undefined)}
        />
      )}
    </>
  )
}

/** Returns the color of a case. Some cases become more urgent in their last days. */
const toneOf = (kind: CaseKind, { days }: Case['facts']): Tone =>
  (kind === 'expiring' || kind === 'contractEnding') && Number(days) <= 3 ? 'bad' : kinds[kind]
