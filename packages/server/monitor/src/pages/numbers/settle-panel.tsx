import { CopyField, Icon, Notice, Panel, SelectField, TextField } from '@tranca/web'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { NamespaceSummary } from '../../api/numbers.ts'
import { type ListOptions, listOptions, uploadLimits } from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import { ChoiceForm } from './choice-form.tsx'
import { ColumnsForm } from './columns-form.tsx'
import { namesOf } from './files.ts'
import { LastNumbers } from './last-numbers.tsx'
import { Plan, Result } from './plan.tsx'
import { RoleButton, useMay } from './role-button.tsx'
import { useFresh } from './use-fresh.ts'
import type { Input, Settling } from './use-settlement.ts'

/** The panel that leads through a settlement: uploading the ERP's list, reviewing the plan, and seeing the result. */
export function SettlePanel({ settling, namespace }: { settling: Settling; namespace: string }) {
  const words = useMonitor().texts.numbers.settle
  const { value: namespaces = [] } = useFresh<readonly NamespaceSummary[]>(
    `namespaces?${new URLSearchParams({ namespace })}`,
  )
  const { plan, asked, applied, interrupted, busy, trouble } = settling
  const body = useRef<HTMLDivElement>(null)
  const isBusy = busy !== ''
  // The focus is set again after each step, because the step removes the control that had it.
  useLayoutEffect(() => {
    const question =
      isBusy || !(plan ?? asked) ? null : body.current?.querySelector<HTMLElement>('.question[tabindex]')
    const target = question ?? body.current
    target?.focus()
  }, [plan, asked, isBusy])
  if (namespaces.length === 0 && plan === undefined && applied === undefined && trouble === '') return null
  return (
    <Panel title={plan === undefined ? words.title : words.plan}>
      <div class="panel-body stack settle" aria-busy={isBusy} ref={body} tabIndex={-1}>
        {settling.confirmation !== '' && <Notice tone="ok" title={settling.confirmation} />}
        {applied && <Result applied={applied} settling={settling} />}
        {interrupted && <Interrupted input={interrupted} settling={settling} />}
        {asked &&
          !isBusy &&
          ('choice' in asked ? (
            <ChoiceForm choice={asked.choice} settling={settling} />
          ) : (
            <ColumnsForm columns={asked.columns} settling={settling} />
          ))}
        {plan && <Plan plan={plan} settling={settling} />}
        {namespaces.length > 0 && <ListForm namespaces={namespaces} settling={settling} />}
        {busy !== '' && (
          <p role="status">
            <Icon name="turn" /> {busy}
          </p>
        )}
        {trouble !== '' && !interrupted && <Notice tone="bad" title={trouble} />}
      </div>
    </Panel>
  )
}

function Interrupted({ input: { files }, settling }: { input: Input; settling: Settling }) {
  const words = useMonitor().texts.numbers.settle
  return (
    <Notice tone="bad" title={settling.trouble}>
      <p>
        {words.repeatHint} {files.length > 0 && words.sameFiles(namesOf(files))}
      </p>
      <div class="actions gap-top">
        <RoleButton needs="keyUser" look="main" onClick={settling.repeat}>
          {words.repeat}
        </RoleButton>
      </div>
    </Notice>
  )
}

const weightOf = ({ steps, open }: NamespaceSummary) => steps + open

function ListForm({ namespaces, settling }: { namespaces: readonly NamespaceSummary[]; settling: Settling }) {
  const { texts, format } = useMonitor()
  const { settle: words, options: labels } = texts.numbers
  const may = useMay('keyUser')
  // The namespace with the most to settle is the default. It is chosen once, so it cannot change under the person's
  // hands.
  const [neediest] = useState(
    () => namespaces.toSorted((one, other) => weightOf(other) - weightOf(one))[0]!.namespace,
  )
  const [typed, setTyped] = useState<ListOptions>({})
  const summary =
    namespaces.find(({ namespace }) => namespace === (settling.chosen ?? neediest)) ?? namespaces[0]!
  const { namespace, names, needs, lastNumbers } = summary
  const isBusy = settling.busy !== ''
  const field = (option: keyof ListOptions, more: object = {}) => (
    <TextField
      key={option}
      name={option}
      label={labels[option]}
      value={typed[option] ?? ''}
      autocomplete="off"
      onInput={(event) => setTyped({ ...typed, [option]: event.currentTarget.value })}
      {...more}
    />
  )
  // The form is only hidden while a plan or question is shown, so the typed options stay for the next list.
  if (settling.plan ?? settling.asked) return null
  return (
    <>
      {namespaces.length > 1 && (
        <div class="fields">
          <SelectField
            label={texts.locks.namespace}
            name="namespace"
            value={namespace}
            onChange={(event) => settling.choose(event.currentTarget.value)}
          >
            {namespaces.map((one) => (
              <option key={one.namespace} value={one.namespace}>
                {one.namespace}
                {weightOf(one) > 0 && ` (${words.hasOpen})`}
              </option>
            ))}
          </SelectField>
        </div>
      )}
      {lastNumbers.length > 0 && (
        <LastNumbers rows={lastNumbers} onAnswer={(last) => settling.begin(namespace, {}, [], last)} />
      )}
      <p>
        {needs === undefined ? words.intro : words.needs(needs.names.join(', '))} {words.safe}
      </p>
      <div class="fields">
        {field('name', { list: 'sequence-names', hint: words.nameHint })}
        <datalist id="sequence-names">
          {names.map((name) => (
            <option key={name} value={name} />
          ))}
        </datalist>
        <TextField
          type="file"
          multiple
          label={words.files}
          hint={may ? words.filesHint(format.number(uploadLimits.filesMax)) : words.roles}
          disabled={!may || isBusy}
          onChange={({ currentTarget }) => {
            const files = [...(currentTarget.files ?? [])]
            currentTarget.value = ''
            if (files.length > 0) settling.begin(namespace, typed, files)
          }}
        />
      </div>
      {needs !== undefined && (
        <details>
          <summary>{words.withSql}</summary>
          <div class="gap-top">
            <CopyField label={words.query} text={needs.query} words={texts} />
          </div>
        </details>
      )}
      <div class="card-foot">
        <details>
          <summary>{words.partial}</summary>
          <div class="fields gap-top">
            {listOptions.filter((option) => option !== 'name').map((option) => field(option))}
          </div>
        </details>
        <RoleButton needs="keyUser" disabled={isBusy} onClick={() => settling.begin(namespace, typed)}>
          {words.withoutList}
        </RoleButton>
      </div>
    </>
  )
}
