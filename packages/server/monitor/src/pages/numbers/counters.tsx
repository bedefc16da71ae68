import { Badge, listWords, Table, type TableColumn, Two, toast, useLive } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { CounterRow } from '../../api/numbers.ts'
import { counterStateOf } from '../../server/numbers/counter-state.ts'
import { useMonitor } from '../context.ts'
import { counterName, scopeOf } from '../counter-scope.ts'
import { ExportLink } from '../export-link.tsx'
import { GapDialog, useOwner } from '../numbering-actions.tsx'
import type { PageProps } from '../page-props.ts'
import { AdvanceDialog } from './advance-dialog.tsx'
import { download } from './files.ts'
import { RoleButton } from './role-button.tsx'

/** The table of counters, each with its state and the sums of its numbers. */
export function Counters({ query }: PageProps) {
  const { texts, format, server } = useMonitor()
  const [dialog, setDialog] = useState<ComponentChildren>()
  const {
    numbering,
    numbers: { counters: words },
  } = texts
  const columns: readonly TableColumn<CounterRow>[] = [
    {
      name: 'name',
      title: numbering.sequence,
      sorted: true,
      look: 'lead',
      cell: ({ name, scope, namespace }) => (
        <Two
          first={
            <>
              {name} <span class="quiet">· {namespace}</span>
            </>
          }
          second={scopeOf(scope, numbering)}
        />
      ),
    },
    {
      name: 'share',
      title: words.state,
      sorted: true,
      look: 'half',
      cell: (counter) => <State counter={counter} />,
    },
    {
      name: 'last',
      title: numbering.last,
      look: 'num half',
      cell: ({ prefix, last, isHeld }) => (
        <Two
          first={<b class="code">{last === undefined ? '–' : prefix + last}</b>}
          second={isHeld && words.orLater}
        />
      ),
    },
    {
      name: 'balance',
      title: words.sum,
      look: 'line sum',
      cell: ({ balance, isHeld, spec }) =>
        balance === undefined ? (
          <span class="quiet">{isHeld || spec.kind === 'gapless' ? '–' : words.fast}</span>
        ) : (
          <>
            {format.number(balance.issued)} = {format.number(balance.documented)} +{' '}
            {format.number(balance.declared)} + {format.number(balance.skipped)} +{' '}
            <span class={balance.open > 0 ? 'strong' : ''}>{format.number(balance.open)}</span>
          </>
        ),
    },
    {
      name: 'reconciled',
      title: numbering.reconciled,
      sorted: true,
      look: 'num low',
      cell: (counter) => <Reconciled counter={counter} />,
    },
    {
      name: 'actions',
      title: '',
      look: 'line',
      cell: (counter) => <Actions counter={counter} onDialog={setDialog} />,
    },
  ]
  return (
    <>
      <Table
        server={server}
        path="/v1/monitor/numbers/counters"
        title={words.title}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'name' }}
        columns={columns}
        rowKey={({ id }) => id}
        rowLook={() => 'two'}
        words={listWords(format, words)}
        bar={() => (
          <>
            <h2>{words.title}</h2>
            <span class="push">
              <ExportLink list="numbers/counters" query={query} />
            </span>
          </>
        )}
        foot={words.foot}
      />
      {dialog}
    </>
  )
}

function State({ counter }: { counter: CounterRow }) {
  const { texts, format, now } = useMonitor()
  const { states, left: leftText } = texts.numbers.counters
  const state = counterStateOf(counter, now)
  if (state === 'unknown') return <Badge tone="idle">{states.unknown}</Badge>
  if (state === 'held' || state === 'usedUp' || state === 'refused')
    return <Two first={<Badge tone="bad">{states[state]}</Badge>} second={states.givesNone} />
  return (
    <Two
      first={<Badge tone={state === 'issuing' ? 'ok' : 'warn'}>{states[state]}</Badge>}
      second={counter.left !== undefined && leftText(format.number(counter.left))}
    />
  )
}

function Reconciled({ counter: { reconciled } }: { counter: CounterRow }) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.numbering
  if (reconciled === undefined) return <span class="quiet">–</span>
  const { differences, wallMs } = reconciled
  const result = <span class="is-bad strong">{words.wrong(format.number(differences))}</span>
  return (
    <span title={format.exact(wallMs)}>
      <Two first={differences === 0 ? words.agrees : result} second={format.ago(nowMs() - wallMs)} />
    </span>
  )
}

function Actions({
  counter,
  onDialog,
}: {
  counter: CounterRow
  onDialog: (dialog: ComponentChildren) => void
}) {
  const { texts, server } = useMonitor()
  const {
    numbering,
    numbers: { counters: words },
  } = texts
  const owner = useOwner()
  const { namespace, name, scope, spec, last, next, free, heldFrom, isHeld } = counter
  const shared = { look: 'small quiet', of: counterName(counter, numbering) }
  const close = () => onDialog(undefined)
  const report = async () => {
    try {
      const body = { op: 'sequence.attest', namespace, owner, name, scope }
      const made = await server.ask<{ report: string }>('/v1/monitor/command', { method: 'POST', body })
      download(
        `${[name, scope.company, scope.branch, scope.period].filter(Boolean).join('-')}.json`,
        made.report,
      )
      toast(words.reported, words.reportedHint)
    } catch (error) {
      toast((error as Error).message, '', 'bad')
    }
  }
  return (
    <div class="row-actions">
      {spec.kind === 'gapless' && free > 0 && !isHeld && (
        <RoleButton
          needs="keyUser"
          {...shared}
          onClick={() =>
            onDialog(
              <GapDialog numbers={{ ...counter, from: next, to: next, count: free }} onClose={close} />,
            )
          }
        >
          {numbering.declare}
        </RoleButton>
      )}
      {last !== undefined && (
        <RoleButton needs="keyUser" {...shared} onClick={() => void report()}>
          {words.report}
        </RoleButton>
      )}
      <RoleButton
        needs="admin"
        {...shared}
        onClick={() => onDialog(<AdvanceDialog counter={counter} onClose={close} />)}
      >
        {heldFrom === undefined ? numbering.advance : numbering.release}
      </RoleButton>
    </div>
  )
}
