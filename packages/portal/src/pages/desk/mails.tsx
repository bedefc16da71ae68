import { Badge, Notice, Segments, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Question } from '../../api/index.ts'
import { act, usePortal } from '../context.ts'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { LinkDialog } from './link-dialog.tsx'
import { DeskTable } from './list-page.tsx'

const tones = { waiting: 'info', sent: 'ok', failed: 'bad', outdated: 'idle' } as const
const states = ['failed', 'waiting', 'sent', 'outdated'] as const

/** The page of the e-mails to customers, including those that could not be sent. */
export function MailsPage({ query }: PageProps) {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.mails
  const [passing, setPassing] = useState<Question<'passOnLink'>>()
  const retry = async (id: number) => {
    try {
      await act('retryMail', { id })
      refresh()
      toast(words.again)
    } catch (error) {
      toast(refusalText(error, texts, format), '', 'bad')
    }
  }
  return (
    <>
      <PageHead title={texts.pages.mails} />
      {me.lacksMail && (
        <div class="first">
          <Notice tone="warn" title={texts.setup.mails.title}>
            <p>{texts.setup.mails.hint}</p>
          </Notice>
        </div>
      )}
      <DeskTable
        list="mails"
        title={texts.pages.mails}
        query={query}
        fixed={{ sort: query.get('sort') ?? '-at' }}
        rowKey={({ id }) => id}
        words={words}
        bar={(page) => (
          <Segments
            isLoading={page === undefined}
            name="state"
            label={texts.installations.state}
            chosen={query.get('state') ?? ''}
            segments={[
              { value: '', title: texts.today.all },
              ...states.map((state) => ({
                value: state,
                title: words.states[state],
                count: page?.counts.state?.[state] ?? 0,
                tone: state === 'failed' ? ('bad' as const) : ('' as const),
              })),
            ]}
          />
        )}
        columns={[
          {
            name: 'to',
            title: words.to,
            sorted: true,
            filter: 'text',
            look: 'lead',
            cell: ({ to }) => to,
          },
          {
            name: 'state',
            title: texts.installations.state,
            look: 'corner',
            cell: ({ state }) => <Badge tone={tones[state]}>{words.states[state]}</Badge>,
          },
          {
            name: 'template',
            title: words.template,
            sorted: true,
            look: 'half',
            cell: ({ template }) => words.templates[template] ?? template,
          },
          {
            name: 'at',
            title: texts.history.at,
            sorted: true,
            look: 'num half',
            cell: ({ atMs }) => <span title={format.exact(atMs)}>{format.moment(atMs, nowMs())}</span>,
          },
          { name: 'tries', title: words.tries, sorted: true, look: 'num low', cell: ({ tries }) => tries },
          { name: 'error', title: words.error, look: 'wrap line', cell: ({ error = '' }) => error },
          {
            name: 'actions',
            title: '',
            look: 'line',
            cell: ({ id, state, to, canPassOn }) =>
              (state === 'failed' || canPassOn) && (
                <div class="row-actions">
                  {canPassOn && (
                    <button
                      class="button small"
                      type="button"
                      disabled={me.desk === 'reader'}
                      aria-label={`${texts.unsentLink.show} ${to}`}
                      onClick={() => setPassing({ email: to, mail: id })}
                    >
                      {texts.unsentLink.show}
                    </button>
                  )}
                  {state === 'failed' && (
                    <button
                      class="button small"
                      type="button"
                      disabled={me.desk === 'reader'}
                      aria-label={`${words.retry} ${to}`}
                      onClick={() => void retry(id)}
                    >
                      {words.retry}
                    </button>
                  )}
                </div>
              ),
          },
        ]}
      />
      {passing && <LinkDialog of={passing} onClose={() => setPassing(undefined)} />}
    </>
  )
}
