import type { ResultOf } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol/limits'
import {
  Dialog,
  Empty,
  Panel,
  Problem,
  Rows,
  SelectField,
  TextField,
  toast,
  useAnswer,
  useLive,
} from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { RuleOrigins } from '../server/rule-origins.ts'
import { useMonitor } from './context.ts'
import { Loading } from './loading.tsx'
import { PageHead } from './page-head.tsx'
import { usePreview } from './preview.ts'
import { type Rule, without } from './rule-difference.ts'
import { useRuleText } from './rule-parts.ts'
import { RuleVersions } from './rule-versions.tsx'
import { Who } from './who.tsx'

type Found = ResultOf<'license.rulesGet'>

const kinds = ['reserve', 'max', 'include', 'exclude', 'idle', 'linger', 'overdraft', 'borrowMax'] as const
const subjects = ['all', 'user', 'group', 'company', 'host', 'network'] as const
const counted: ReadonlySet<string> = new Set(['reserve', 'max', 'overdraft', 'borrowMax'])
const timed: ReadonlySet<string> = new Set(['idle', 'linger'])
const minuteMs = 60_000

/** The administrator's rules: who gets units first, who gets none, and for how long. */
export function RulesPage() {
  const { texts, format, server, me } = useMonitor()
  const { nowMs } = useLive()
  const { value: found, trouble, reload } = useAnswer<Found>(server, '/v1/ops/license.rulesGet')
  const { value: origins, reload: reloadOrigins } = useAnswer<RuleOrigins>(
    server,
    '/v1/monitor/rules/origins',
  )
  useEffect(reloadOrigins, [found?.version])
  const [asked, setAsked] = useState<'new' | Rule>()
  const words = texts.rules
  const isAdmin = me.role === 'admin'
  const textOf = useRuleText()
  const removed = typeof asked === 'object' ? asked : undefined
  const left = removed && found && without(removed, found.rules)
  const preview = usePreview(left && { rules: left })
  const save = async (rules: readonly Rule[]) => {
    const body = { op: 'license.rules', rules, version: found!.version + 1 }
    // The rules are also reloaded after a refusal, because somebody else may have just changed them.
    const { ended } = await server
      .ask<{ ended: number }>('/v1/monitor/command', { method: 'POST', body })
      .finally(reload)
    setAsked(undefined)
    toast(words.saved, ended > 0 ? texts.connections.ended(ended) : undefined)
  }
  return (
    <>
      <PageHead title={texts.pages.rules}>
        <button
          class="button main"
          type="button"
          disabled={!isAdmin || found === undefined}
          onClick={() => setAsked('new')}
        >
          {words.add}
        </button>
      </PageHead>
      {(found === undefined || trouble !== '') && <Loading trouble={trouble} />}
      {found && (
        <div class="stack">
          <Panel title={words.version(found.version)} foot={isAdmin ? words.foot : words.onlyAdmin}>
            {found.rules.length === 0 ? (
              <Empty title={words.none}>{words.noneHint}</Empty>
            ) : (
              <Rows
                label={texts.pages.rules}
                columns={[
                  { title: words.kind },
                  { title: words.product },
                  { title: words.subject },
                  { title: words.amount, look: 'num' },
                  { title: words.hits, look: 'num' },
                  { title: texts.locks.since },
                  { title: texts.audit.by, look: 'half' },
                  { title: texts.table.actions, isHidden: true, look: 'line' },
                ]}
                rows={found.rules.map((rule, at) => {
                  const { kind, product, subject, amount } = textOf(rule)
                  const remove = (
                    <div class="row-actions">
                      <button
                        class="button small quiet"
                        type="button"
                        disabled={!isAdmin}
                        aria-label={`${words.remove}: ${kind}, ${subject}`}
                        onClick={() => setAsked(rule)}
                      >
                        {words.remove}
                      </button>
                    </div>
                  )
                  const origin = origins?.version === found.version ? origins.origins[at] : undefined
                  const since = origin && (
                    <span title={format.exact(origin.atMs)}>{format.moment(origin.atMs, nowMs())}</span>
                  )
                  const by = origin && <Who by={origin.by} />
                  const hits = origin && format.number(origin.hits)
                  return {
                    key: at,
                    look: 'two',
                    cells: [kind, product, subject, amount, hits, since, by, remove],
                  }
                })}
              />
            )}
          </Panel>
          <RuleVersions rules={found.rules} version={found.version} onRestore={save} />
        </div>
      )}
      {asked === 'new' && found && (
        <RuleDialog
          present={found.rules}
          onSave={(rule) => save([...found.rules, rule])}
          onClose={() => setAsked(undefined)}
        />
      )}
      {removed && found && (
        <Dialog
          title={words.removeTitle(words.kinds[removed.kind])}
          sub={`${textOf(removed).product}, ${textOf(removed).subject} ${textOf(removed).amount}`}
          {...preview}
          back={words.keep}
          action={words.remove}
          danger
          onAction={() => {
            const rules = without(removed, found.rules)
            if (rules.length === found.rules.length) throw new Error(words.isGone)
            return save(rules)
          }}
          onClose={() => setAsked(undefined)}
        />
      )}
    </>
  )
}

const minutesMax = wireLimits.waitMaxMs / minuteMs

function RuleDialog({
  present,
  onSave,
  onClose,
}: {
  present: readonly Rule[]
  onSave: (rule: Rule) => Promise<void>
  onClose: () => void
}) {
  const { texts } = useMonitor()
  const words = texts.rules
  const [kind, setKind] = useState<Rule['kind']>('reserve')
  const [product, setProduct] = useState('')
  const [type, setType] = useState<Rule['subject']['type']>('group')
  const [subject, setSubject] = useState('')
  const [amount, setAmount] = useState('')
  const [isTried, setTried] = useState(false)
  const needsAmount = counted.has(kind) || timed.has(kind)
  const isNumber = (text: string) => /^\d{1,9}$/.test(text.trim())
  const wrong = {
    product: product.trim() !== '' && !isNumber(product),
    subject: type !== 'all' && subject.trim() === '',
    amount:
      needsAmount &&
      !(isNumber(amount) && (!timed.has(kind) || (Number(amount) >= 1 && Number(amount) <= minutesMax))),
  }
  const isWrong = Object.values(wrong).some(Boolean)
  const rule: Rule = {
    kind,
    product: Number(product),
    subject: { type, value: type === 'all' ? '' : subject.trim() },
    ...(counted.has(kind) && { amount: Number(amount) }),
    ...(timed.has(kind) && { ms: Number(amount) * minuteMs }),
  }
  const labels: Readonly<Record<string, string>> = {
    product: words.productNumber,
    'subject.type': words.subject,
    'subject.value': words.subjectName,
    amount: words.units,
  }
  /** The cluster names a field by its path, such as `rules[0].amount`. */
  const explain = (error: Error) => {
    const { field = '', value } =
      error instanceof Problem ? (error.fields as { field?: string; value?: unknown }) : {}
    const path = field.replace(/^rules\[\d+\]\./, '')
    const text = path in labels ? error.message.replace(field, labels[path]!) : error.message
    return path === 'subject.type' ? text.replace(`: ${value} `, `: ${words.subjects[type]} `) : text
  }
  const preview = usePreview(isWrong ? undefined : { rules: [...present, rule] }, explain)
  const act = async () => {
    setTried(true)
    if (isWrong) return
    await onSave(rule).catch((cause: Error) => {
      throw new Error(explain(cause), { cause })
    })
  }
  return (
    <Dialog
      title={words.add}
      sub={words.means[kind]}
      will={isWrong ? [{ tone: 'info', text: words.applies }] : preview.will}
      disabled={preview.disabled}
      fieldsFirst
      back={texts.cancel}
      action={words.save}
      onAction={act}
      onClose={onClose}
    >
      <SelectField
        label={words.kind}
        value={kind}
        onChange={(event) => setKind(event.currentTarget.value as Rule['kind'])}
      >
        {kinds.map((one) => (
          <option key={one} value={one}>
            {words.kinds[one]}
          </option>
        ))}
      </SelectField>
      <TextField
        label={words.productNumber}
        hint={words.productHint}
        inputMode="numeric"
        value={product}
        error={isTried && wrong.product ? words.number : undefined}
        onInput={(event) => setProduct(event.currentTarget.value)}
      />
      <div class="cols-2">
        <SelectField
          label={words.subject}
          value={type}
          onChange={(event) => setType(event.currentTarget.value as Rule['subject']['type'])}
        >
          {subjects.map((one) => (
            <option key={one} value={one}>
              {words.subjects[one]}
            </option>
          ))}
        </SelectField>
        {type !== 'all' && (
          <TextField
            label={words.subjectName}
            value={subject}
            maxLength={255}
            error={isTried && wrong.subject ? words.subjectMissing : undefined}
            onInput={(event) => setSubject(event.currentTarget.value)}
          />
        )}
      </div>
      {needsAmount && (
        <TextField
          label={timed.has(kind) ? words.minutes : words.units}
          inputMode="numeric"
          value={amount}
          error={
            isTried && wrong.amount
              ? timed.has(kind)
                ? words.minutesRange(minutesMax)
                : words.number
              : undefined
          }
          onInput={(event) => setAmount(event.currentTarget.value)}
        />
      )}
    </Dialog>
  )
}
