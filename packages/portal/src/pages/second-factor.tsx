import { Notice, TextField } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { RouteAnswer } from '../api/index.ts'
import { act, usePortal } from './context.ts'
import { CopyField } from './copy-field.tsx'
import { QrCode } from './qr-code.tsx'
import { refusalText } from './refusal-text.ts'

/** The form that connects an authenticator app to the account. */
export function SecondFactor({ onDone }: { onDone?: () => void }) {
  const { texts, format, onMe } = usePortal()
  const words = texts.secondFactor
  const [begun, setBegun] = useState<RouteAnswer<'beginSecondFactor'>>()
  const [code, setCode] = useState('')
  const [trouble, setTrouble] = useState('')
  const say = (error: unknown) => setTrouble(refusalText(error, texts, format))
  useEffect(() => {
    act('beginSecondFactor', {}).then(setBegun, say)
  }, [])
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    if (code.trim() === '') return setTrouble(texts.signIn.codeMissing)
    try {
      onMe(await act('confirmSecondFactor', { code: code.replaceAll(/\s/g, '') }))
      onDone?.()
    } catch (error) {
      say(error)
    }
  }
  if (begun === undefined) return trouble === '' ? null : <Notice tone="bad" title={trouble} />
  return (
    <form class="panel panel-body stack" noValidate onSubmit={(event) => void submit(event)}>
      <ol class="steps">
        <li>{words.install}</li>
        <li>{words.scan}</li>
        <li>{words.type}</li>
      </ol>
      <QrCode text={begun.uri} label={words.picture} />
      <CopyField label={words.secret} text={begun.secret} />
      <TextField
        name="code"
        label={texts.signIn.code}
        error={trouble === '' ? undefined : trouble}
        inputMode="numeric"
        autocomplete="one-time-code"
        maxLength={8}
        value={code}
        onInput={(event) => setCode(event.currentTarget.value)}
      />
      <button class="button main" type="submit">
        {words.confirm}
      </button>
    </form>
  )
}
