import type { ResultOf } from '@tranca/client'
import { forSystem } from '@tranca/tool/internal/system-advice'
import { Dialog, Notice, Pairs, Panel, Problem, SelectField, TextField, toast, useAnswer } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import { useMonitor } from './context.ts'
import { Loading } from './loading.tsx'
import { PageHead } from './page-head.tsx'

type Policy = ResultOf<'policy.get'>

/** The page that sets what refused users get to see. */
export function PolicyPage() {
  const { texts, server } = useMonitor()
  const { value: policy, trouble, reload } = useAnswer<Policy>(server, '/v1/ops/policy.get')
  return (
    <>
      <PageHead title={texts.pages.policy} />
      {(policy === undefined || trouble !== '') && <Loading trouble={trouble} />}
      <div class="cols-2">
        {policy && <PolicyForm policy={policy} onSaved={reload} />}
        <div class="stack">
          <Keeping />
          <Alarms />
        </div>
      </div>
    </>
  )
}

const keptDays = [0, 7, 30, 60, 90] as const

/**
 * The panel that sets for how many days the cluster keeps usage records. Saving it leaves the license rules unchanged.
 */
function Keeping() {
  const { texts, server, me } = useMonitor()
  const { value: book, reload } = useAnswer<ResultOf<'license.rulesGet'>>(server, '/v1/ops/license.rulesGet')
  const [trouble, setTrouble] = useState('')
  const [fewer, setFewer] = useState<number>()
  const words = texts.policy
  if (book === undefined) return null
  const { rules, version, usageDays } = book
  const save = async (days: number) => {
    const body = { op: 'license.rules', rules, version: version + 1, usageDays: days }
    await server.ask('/v1/monitor/command', { method: 'POST', body }).finally(reload)
    setTrouble('')
    setFewer(undefined)
    toast(words.saved, days < usageDays ? words.keepSaved : undefined)
  }
  const choose = (days: number) => {
    // A shorter time needs a confirmation, because an arrow key also chooses, and must not delete records.
    if (days < usageDays) setFewer(days)
    else save(days).catch((error: Error) => setTrouble(error.message))
  }
  return (
    <Panel title={words.keepTitle}>
      <div class="panel-body stack">
        {trouble !== '' && <Notice tone="bad" title={trouble} />}
        <SelectField
          label={words.keep}
          hint={words.keepHint}
          value={String(usageDays)}
          disabled={me.role !== 'admin'}
          onChange={(event) => choose(Number(event.currentTarget.value))}
        >
          {[...new Set([...keptDays, usageDays])]
            .toSorted((a, b) => a - b)
            .map((days) => (
              <option key={days} value={String(days)}>
                {words.keepDays(days)}
              </option>
            ))}
        </SelectField>
      </div>
      {fewer !== undefined && (
        <Dialog
          title={words.keepFewer(fewer)}
          will={[{ tone: 'bad', text: words.keepFewerWill }]}
          back={words.keepBack}
          action={words.keepAction}
          danger
          onAction={() => save(fewer)}
          onClose={() => setFewer(undefined)}
        />
      )}
    </Panel>
  )
}

/**
 * The panel about alarms. Members send them, so their addresses and secrets are in each member's file, not in the
 * cluster.
 */
function Alarms() {
  const { texts, now } = useMonitor()
  const words = texts.policy
  if (now?.alarms === undefined) return null
  const { senders, receivers } = now.alarms
  const steps = senders.length > 0 ? words.alarmChanges : words.alarmSteps
  return (
    <Panel title={words.alarms}>
      <div class="panel-body stack tight">
        {senders.length > 0 && (
          <Pairs
            pairs={[
              [words.alarmReceivers, receivers.join(', ')],
              [words.alarmSenders, senders.join(', ')],
            ]}
          />
        )}
        <p>{words.alarmsHint}</p>
        <ul class="dots">
          {steps.map(([what, command = '']) => (
            <li key={command}>
              {what} <span class="code">{command}</span>
              {/* The Windows form of the command is shown too if it differs, because a cluster may have members on both systems. */}
              {forSystem(command, 'win32') !== command && (
                <>
                  {' (Windows: '}
                  <span class="code">{forSystem(command, 'win32')}</span>)
                </>
              )}
            </li>
          ))}
        </ul>
      </div>
    </Panel>
  )
}

function PolicyForm({ policy, onSaved }: { policy: Policy; onSaved: () => void }) {
  const { texts, server, me } = useMonitor()
  const words = texts.policy
  /**
   * The fields that were edited and not saved. They are kept apart, because somebody else may save the policy
   * meanwhile.
   */
  const [changes, setChanges] = useState<Partial<Policy>>({})
  const draft = { ...policy, ...changes }
  /** The policy as it was when the person began to edit it. */
  const seen = useRef(policy)
  if (Object.keys(changes).length === 0) seen.current = policy
  const saved = useRef(0)
  useEffect(() => {
    if (policy.version === saved.current) setChanges({})
  }, [policy.version])
  const [trouble, setTrouble] = useState('')
  const isAdmin = me.role === 'admin'
  const isSame = (Object.keys(policy) as (keyof Policy)[]).every((name) => draft[name] === policy[name])
  // A pasted address may have invisible spaces, or the final slash that browsers add.
  const publicUrl = draft.publicUrl.trim().replace(/\/$/, '')
  const isAddress = publicUrl === '' || /^https?:\/\/[^\s/]+$/.test(publicUrl)
  const save = async (event: SubmitEvent) => {
    event.preventDefault()
    if (!isAddress) return
    const typed = Object.entries(changes) as [keyof Policy, unknown][]
    const kept = typed.filter(([name]) => seen.current[name] === policy[name])
    seen.current = policy
    if (kept.length < typed.length) {
      setChanges(Object.fromEntries(kept))
      return setTrouble(texts.changedMeanwhile)
    }
    try {
      const body = { op: 'policy.set', ...draft, publicUrl, version: policy.version + 1 }
      await server.ask('/v1/monitor/command', { method: 'POST', body })
      setTrouble('')
      saved.current = policy.version + 1
      toast(words.saved)
      onSaved()
    } catch (error) {
      const isLate = error instanceof Problem && error.kind === 'versionDiffers'
      setTrouble(isLate ? texts.changedMeanwhile : (error as Error).message)
      // The policy is also reloaded after a refusal, because somebody else may have just changed it.
      onSaved()
    }
  }
  const field = (name: 'helpDesk' | 'telephone' | 'publicUrl', error?: string) => (
    <TextField
      label={words[name]}
      hint={words.hints[name]}
      error={error}
      value={draft[name]}
      maxLength={250}
      disabled={!isAdmin}
      onInput={(event) => setChanges({ ...changes, [name]: event.currentTarget.value.trimStart() })}
    />
  )
  return (
    <Panel title={words.title} foot={isAdmin ? undefined : words.onlyAdmin}>
      <form class="panel-body stack" noValidate onSubmit={(event) => void save(event)}>
        {trouble !== '' && <Notice tone="bad" title={trouble} />}
        <SelectField
          label={words.holders}
          hint={words.holdersHint}
          value={draft.holders}
          disabled={!isAdmin}
          onChange={(event) =>
            setChanges({ ...changes, holders: event.currentTarget.value as Policy['holders'] })
          }
        >
          {(['names', 'count', 'nothing'] as const).map((one) => (
            <option key={one} value={one}>
              {words.holdersShown[one]}
            </option>
          ))}
        </SelectField>
        {field('helpDesk')}
        {field('telephone')}
        {field('publicUrl', isAddress ? undefined : words.wrongUrl)}
        <div class="actions">
          <button class="button main" type="submit" disabled={!isAdmin || isSame}>
            {words.save}
          </button>
        </div>
      </form>
    </Panel>
  )
}
