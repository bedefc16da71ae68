import { changeQuery, Empty, Notice, Panel, SelectField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Installation, NewInstallation } from '../../api/index.ts'
import { act, to, usePortal } from '../context.ts'
import { CopyField } from '../copy-field.tsx'
import { NewIdDialog } from '../new-id.tsx'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { refusalText } from '../refusal-text.ts'
import { StateBadge } from '../states.tsx'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { ConfigurationPanel } from './configuration-panel.tsx'

/** The page that leads from a new installation id to a cluster that renews its authorization by itself. */
export function ActivationPage({ query }: PageProps) {
  const { texts } = usePortal()
  const words = texts.activation
  const { value, trouble } = useRead('installations', {})
  const open = value?.installations.filter(({ state }) => state !== 'released') ?? []
  const one =
    open.find(({ id }) => id === query.get('id')) ?? open.find(({ state }) => state === 'created') ?? open[0]
  return (
    <>
      <PageHead title={texts.pages.activation} />
      <Trouble error={trouble} />
      {value &&
        (one === undefined ? (
          <div class="panel">
            <Empty
              title={words.none}
              action={
                <a class="button main" href={to('installations')}>
                  {texts.pages.installations}
                </a>
              }
            >
              {words.noneHint}
            </Empty>
          </div>
        ) : (
          <div class="cols-wide">
            <div class="stack">
              <Panel title={words.guide} aside={<StateBadge state={one.state} />}>
                <div class="panel-body stack">
                  <SelectField
                    label={texts.emergency.installation}
                    value={one.id}
                    onChange={(event) => changeQuery({ id: event.currentTarget.value }, true)}
                  >
                    {open.map(({ id, alias, type }) => (
                      <option key={id} value={id}>
                        {alias}, {texts.types[type]} · {id}
                      </option>
                    ))}
                  </SelectField>
                  {one.state === 'created' ? <First key={one.id} one={one} /> : <Again one={one} />}
                </div>
              </Panel>
              <ConfigurationPanel />
            </div>
            <Panel title={words.trouble}>
              <dl class="panel-body answers">
                {words.answers.map(([question, answer]) => [
                  <dt key={question}>{question}</dt>,
                  <dd key={`${question} `}>{answer}</dd>,
                ])}
              </dl>
            </Panel>
          </div>
        ))}
    </>
  )
}

/** The steps for a cluster that is not activated yet, and needs the id and a one-time code. */
function First({ one }: { one: Installation }) {
  const { texts, format, me, refresh } = usePortal()
  const words = texts.activation
  const [made, setMade] = useState<NewInstallation>()
  const [problem, setProblem] = useState('')
  const mayAsk = me.company?.role !== 'reader'
  const renew = async () => {
    setProblem('')
    try {
      setMade(await act('newCode', { installation: one.id }))
      refresh()
    } catch (error) {
      setProblem(refusalText(error, texts, format))
    }
  }
  return (
    <>
      <ol class="steps">
        <li>
          <span>
            {words.distribute} <a href={to('licenses')}>{texts.pages.licenses}</a>
          </span>
        </li>
        <li>
          <span>{words.reach(location.origin)}</span>
        </li>
        <li>
          <div class="stack tight">
            <span>{words.code}</span>
            <div>
              <button class="button main" type="button" disabled={!mayAsk} onClick={() => void renew()}>
                {texts.installations.newCode}
              </button>
            </div>
          </div>
        </li>
        <li>
          <span>{texts.newId.paste}</span>
        </li>
      </ol>
      {made && <NewIdDialog made={made} onClose={() => setMade(undefined)} />}
      {problem !== '' && <Notice tone="bad" title={problem} />}
    </>
  )
}

/** The commands for an activated cluster, which normally renews its authorization by itself. */
function Again({ one }: { one: Installation }) {
  const { texts, format } = usePortal()
  const words = texts.activation
  const { lastRefusal, cluster = '' } = one
  return (
    <>
      {lastRefusal && (
        <Notice tone="warn" title={texts.clusterRefusals[lastRefusal.type] ?? lastRefusal.type}>
          <p>{format.exact(lastRefusal.atMs)}</p>
        </Notice>
      )}
      <p>{words.active(cluster)}</p>
      <CopyField label={words.now} text="tranca key refresh" />
      <CopyField label={words.checkCommand} text="tranca key refresh --dry-run" />
      <CopyField label={words.usage} text="tranca usage preview" />
    </>
  )
}
