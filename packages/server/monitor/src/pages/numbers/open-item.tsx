import { isOverdue, isToFile } from '@tranca/health/internal/gap-filing'
import { gapReasonText } from '@tranca/messages/internal'
import { shellWord } from '@tranca/tool/sentences'
import { Badge, Dialog, Icon, useLive } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import type { OpenRow } from '../../api/numbers.ts'
import type { Gap } from '../../server/names.ts'
import { useMonitor } from '../context.ts'
import { counterName } from '../counter-scope.ts'
import { documentText, FileDialog, GapDialog, SettleDialog, useOwner } from '../numbering-actions.tsx'
import { DeclarationDialog } from './declaration-dialog.tsx'
import { RoleButton } from './role-button.tsx'
import type { Settling } from './use-settlement.ts'

interface Props<Row = OpenRow> {
  readonly row: Row
  /** Shows a dialog. The list owns the dialog, because the row may disappear while it is open. */
  readonly onDialog: (dialog: ComponentChildren) => void
}

/** One numbering task, as a question with the buttons that answer it. */
export function OpenItem({ row, onDialog, settling }: Props & { settling: Settling }) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const { open: words, sources } = texts.numbers
  const toList = (
    <RoleButton
      needs="keyUser"
      onClick={() => {
        settling.choose(row.namespace)
        focusList()
      }}
    >
      {words.byList}
    </RoleButton>
  )
  if (row.kind === 'planned')
    return (
      <Item
        row={row}
        tone="warn"
        title={row.code === 'lost' || row.code === 'unknownUse' ? words.which : row.text[format.language]}
        actions={toList}
      >
        {(row.code === 'lost' || row.code === 'unknownUse') && <p>{row.text[format.language]}</p>}
      </Item>
    )
  if (row.kind === 'held')
    return (
      <Item row={row} tone="bad" title={words.held(row.name)} actions={toList}>
        <dl class="sources">
          {(['cluster', 'tables', 'clients'] as const).map((source) => (
            <div key={source}>
              <dt>{sources[source]}</dt>
              <dd class="code">{row.held[source] ?? '–'}</dd>
            </div>
          ))}
        </dl>
      </Item>
    )
  if (row.kind !== 'doubt') return <GapItem row={row} onDialog={onDialog} />
  const { prefix, value, document, owner, client, sinceMs } = row.doubt
  const ask = () => onDialog(<SettleDialog doubt={row.doubt} onClose={() => onDialog(undefined)} />)
  return (
    <Item
      row={row}
      tone="warn"
      title={words.doubt(prefix + value)}
      actions={
        <RoleButton needs="keyUser" of={prefix + value} onClick={ask}>
          {texts.numbers.settle.answer}
        </RoleButton>
      }
    >
      <p>
        {words.inDoubt(format.moment(sinceMs, nowMs()), `${owner}, ${client}`)}{' '}
        {document !== '' && documentText(document, texts.numbering)}
      </p>
    </Item>
  )
}

function focusList(): void {
  scrollTo(0, 0)
  document.querySelector<HTMLElement>('.settle :is(.question input, input[multiple])')?.focus()
}

function GapItem({ row, onDialog }: Props<Extract<OpenRow, { gap: Gap }>>) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const {
    numbering,
    numbers: { open: words },
  } = texts
  const { kind, gap, dueMs } = row
  const { prefix, from, to, filing, reason, owner } = gap
  const numbers = prefix + (from === to ? from : numbering.range(from, to))
  const isLate = dueMs !== undefined && isOverdue(gap, nowMs())
  const close = () => onDialog(undefined)
  const button = (title: string, dialog: ComponentChildren) => (
    <RoleButton needs="keyUser" of={numbers} onClick={() => onDialog(dialog)}>
      {title}
    </RoleButton>
  )
  const actions =
    kind === 'twice' ? (
      button(words.corrected, <TwiceDialog gap={gap} title={words.asks.twice(numbers)} onClose={close} />)
    ) : kind === 'unused' ? (
      button(numbering.declare, <GapDialog numbers={gap} onClose={close} />)
    ) : (
      <>
        {isToFile({ ...gap, mustFile: true }) &&
          gap.withheld === undefined &&
          button(words.download, <DeclarationDialog gap={gap} numbers={numbers} onClose={close} />)}
        {button(words.authority, <FileDialog gap={gap} onClose={close} />)}
      </>
    )
  const facts = [
    gapReasonText(reason, format.language) || numbering.gapKinds[gap.kind],
    owner,
    kind !== 'twice' && filing && `${numbering.filings[filing.state]} ${filing.code || filing.protocol}`,
  ]
  return (
    <Item
      row={row}
      tone={isLate || kind === 'twice' ? 'bad' : 'info'}
      title={kind === 'closed' ? numbers : words.asks[kind](numbers)}
      actions={actions}
    >
      <p>
        {dueMs !== undefined && (
          <Badge tone={isLate ? 'bad' : 'warn'}>
            {isLate && `${numbering.overdue}: `}
            {numbering.by10(format.day(dueMs))}
          </Badge>
        )}{' '}
        {facts.filter(Boolean).join(' · ')}
      </p>
      {kind === 'toDeclare' && gap.kind === 'declared' && (
        <p>{gap.wasConfirmed ? words.wereStored : words.mayBeSent}</p>
      )}
      {kind === 'toDeclare' && !gap.mustFile && (
        <p>{words.noDeadline(shellWord(gap.name), shellWord(gap.namespace))}</p>
      )}
    </Item>
  )
}

function TwiceDialog({
  gap: { id, name, namespace, filing },
  title,
  onClose,
}: {
  gap: Gap
  title: string
  onClose: () => void
}) {
  const { texts, server } = useMonitor()
  const words = texts.numbers.open
  const seen = { state: filing?.state ?? 'open', protocol: filing?.protocol ?? '' }
  const body = { op: 'sequence.file', namespace, owner: useOwner(), name, gaps: [id], state: 'used', seen }
  const act = () => server.ask('/v1/monitor/command', { method: 'POST', body }).then(onClose)
  return (
    <Dialog
      title={title}
      will={[{ tone: 'info', text: words.correctedWill }]}
      back={texts.numbering.keep}
      action={words.corrected}
      onAction={act}
      onClose={onClose}
    />
  )
}

interface ItemProps {
  readonly row: OpenRow
  readonly tone: 'bad' | 'warn' | 'info'
  readonly title: string
  readonly actions: ComponentChildren
  readonly children: ComponentChildren
}

function Item({ row, tone, title, actions, children }: ItemProps) {
  const { numbering } = useMonitor().texts
  return (
    <li>
      <Icon name={tone} tone={tone} />
      <div class="card-foot">
        <div>
          <h3>{title}</h3>
          <p>{[counterName(row, numbering), row.namespace].filter(Boolean).join(' · ')}</p>
          {children}
        </div>
        <div class="actions">{actions}</div>
      </div>
    </li>
  )
}
