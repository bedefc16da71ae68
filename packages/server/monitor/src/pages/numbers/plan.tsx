import { gapReasonText } from '@tranca/messages/internal'
import { limits as wireLimits } from '@tranca/protocol/limits'
import { Icon, Notice, TextField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Applied, Lines, PlanView, QuestionView } from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import { namesOf } from './files.ts'
import { LastNumbers } from './last-numbers.tsx'
import { RoleButton } from './role-button.tsx'
import { GiveUp, GiveUpAll } from './unsent.tsx'
import type { Settling } from './use-settlement.ts'

/** Shows what a settlement would change, with the questions that only a person can answer. */
export function Plan({ plan, settling }: { plan: PlanView; settling: Settling }) {
  const { texts, format, me } = useMonitor()
  const words = texts.numbers.settle
  const [reason, setReason] = useState('')
  const { start, answered = {}, busy } = settling
  const { refusals, questions, steps, open, notes, lastNumbers, rows } = plan
  const mustAnswer = questions.some(({ isOptional }) => !isOptional)
  const needed = questions.filter(({ id, isOptional }) => !isOptional && id !== 'latest')
  // If the files cover only a month, the warnings about all other numbers are false. So this question comes first.
  const range = questions.find(({ id }) => id === 'range')
  const optional = questions.filter(
    ({ id, isOptional }) => isOptional && id !== 'range' && !id.startsWith('last:'),
  )
  // If the list lacks numbers that a database has stored, only a new list or the answer to this question lets the plan go on.
  const waysOn = optional.filter(({ id }) => id.startsWith('gone:'))
  const folded = optional.filter((question) => !waysOn.includes(question))
  const isOnlyUnanswered = mustAnswer && refusals.shown.every(({ code }) => code === 'unproven')
  const ask = (question: QuestionView) => (
    <Question
      key={question.id}
      question={question}
      onAnswer={(value) =>
        settling.answer({ ...answered, [question.id]: { text: question.text, about: question.about, value } })
      }
    />
  )
  const files = namesOf(start?.files ?? [])
  return (
    <fieldset class="stack plan" disabled={busy !== ''}>
      {range && ask(range)}
      <p class="quiet">
        {texts.locks.namespace}: {start?.namespace}.{' '}
        {rows === undefined ? words.noList : words.read(files, format.number(rows))} {words.unchanged}
        {plan.fileNotes?.flatMap((note) => [<br key={note} />, note])}
      </p>
      {plan.warnings?.map((warning) => (
        <Notice key={warning} tone="warn" title={warning} />
      ))}
      {!isOnlyUnanswered && <LineList title={words.refused} lines={refusals} tone="bad" />}
      {Object.entries(answered).map(([id, { text, value }], at, all) => (
        <p key={id}>
          {text} <b>{value === 'yes' || value === 'no' ? words[value] : value}</b>{' '}
          <button
            class="button small quiet"
            type="button"
            onClick={() => settling.answer(Object.fromEntries(all.slice(0, at)))}
          >
            {words.change}
          </button>
        </p>
      ))}
      {needed.map(ask)}
      {waysOn.map(ask)}
      {needed.length === 0 && lastNumbers.length > 0 && answered.latest === undefined && (
        <LastNumbers rows={lastNumbers} onAnswer={(last) => settling.answer({ ...answered, ...last })} />
      )}
      {folded.length > 0 && (
        <details class="optional">
          <summary>{words.moreQuestions(folded.length)}</summary>
          <div class="stack tight gap-top">{folded.map(ask)}</div>
        </details>
      )}
      <LineList title={words.steps} lines={steps} tone="ok" />
      <LineList title={words.stays} lines={open} tone="warn" onGap={settling.compareAfter} />
      <LineList title={words.notes} lines={notes} tone="info" />
      {steps.total + refusals.total + open.total === 0 && !mustAnswer && (
        <Notice tone="ok" title={words.nothing} />
      )}
      {steps.total > 0 && (
        <TextField
          label={words.reason}
          hint={words.reasonHint}
          placeholder={gapReasonText('settledByComparison', format.language)}
          value={reason}
          maxLength={wireLimits.reasonLengthMax}
          onInput={(event) => setReason(event.currentTarget.value)}
        />
      )}
      <div class="actions">
        {steps.total > 0 && (
          <RoleButton
            needs="admin"
            look="main"
            disabled={mustAnswer}
            onClick={() => settling.apply(reason.trim())}
          >
            {words.apply(steps.total)}
          </RoleButton>
        )}
        <button class="button" type="button" onClick={settling.close}>
          {steps.total > 0 ? texts.numbering.keep : texts.back}
        </button>
        {steps.total > 0 && (
          <span class="quiet">{me.role !== 'admin' ? words.roles : mustAnswer && words.answerFirst}</span>
        )}
      </div>
    </fieldset>
  )
}

/** One question of a settlement plan. It proposes no answer. */
function Question({
  question: { id, text, about, takes, isOptional },
  onAnswer,
}: {
  question: QuestionView
  onAnswer: (value: string) => void
}) {
  const words = useMonitor().texts.numbers.settle
  const [typed, setTyped] = useState('')
  const isProminent = !isOptional || id === 'range'
  return (
    <form
      class={`question stack tight ${isProminent ? 'needed' : ''}`}
      data-question={id}
      tabIndex={isProminent ? -1 : undefined}
      onSubmit={(event) => {
        event.preventDefault()
        if (typed.trim() !== '') onAnswer(typed.trim())
      }}
    >
      <LineList lines={about} tone="info" />
      <p class="strong">{text}</p>
      <div class="actions">
        {takes === 'number' ? (
          <>
            <input
              class="input find code"
              aria-label={text}
              autocomplete="off"
              value={typed}
              onInput={(event) => setTyped(event.currentTarget.value)}
            />
            <button class="button" type="submit">
              {words.answer}
            </button>
          </>
        ) : (
          (['yes', 'no'] as const).map((value) => (
            <button key={value} class="button" type="button" onClick={() => onAnswer(value)}>
              {words[value]}
            </button>
          ))
        )}
        <span class="quiet small">{isProminent ? words.preview : words.optional}</span>
      </div>
    </form>
  )
}

export function Result({
  applied: { done, skipped, hasNewGaps, after },
  settling,
}: {
  applied: Applied
  settling: Settling
}) {
  const words = useMonitor().texts.numbers.settle
  const isUnfinished = skipped + after.steps.total > 0
  const isRight = !isUnfinished && after.open.total + after.refusals.total === 0
  return (
    <div class="stack result">
      <Notice tone={isRight ? 'ok' : 'warn'} title={words.done(done)}>
        {isRight && <p>{words.right}</p>}
        {isUnfinished && <p>{words.again}</p>}
      </Notice>
      {hasNewGaps && (
        <Notice tone="warn" title={words.gaps}>
          <p>{words.gapsHint}</p>
        </Notice>
      )}
      <LineList title={words.refused} lines={after.refusals} tone="bad" />
      <LineList title={words.stays} lines={after.open} tone="warn" onGap={settling.compareAfter} />
      <LineList title={words.notes} lines={after.notes} tone="info" />
    </div>
  )
}

function LineList({
  title,
  lines: { shown, total },
  tone,
  onGap,
}: {
  title?: string
  lines: Lines
  tone: 'ok' | 'info' | 'warn' | 'bad'
  /** Is called after the person has made a gap of a line's numbers. */
  onGap?: (confirmation: string) => void
}) {
  const { texts, format } = useMonitor()
  if (total === 0) return null
  return (
    <div class="stack tight">
      {title !== undefined && <h3>{title}</h3>}
      <ul class={`will lines ${tone}`} tabIndex={0}>
        {shown.map(({ code, text, unsent }, at) => (
          <li key={at} data-code={code}>
            <Icon name={tone} tone={tone} />
            <span>
              {text} {unsent && onGap && <GiveUp ranges={[unsent]} onDone={onGap} />}
            </span>
          </li>
        ))}
      </ul>
      {onGap && <GiveUpAll lines={shown} onDone={onGap} />}
      {total > shown.length && (
        <p class="strong">{texts.numbers.more(format.number(total - shown.length))}</p>
      )}
    </div>
  )
}
