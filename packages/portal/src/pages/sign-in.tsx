import { Format, type Language, Notice, Problem, TextField } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Me } from '../api/index.ts'
import { act } from './context.ts'
import { Lone, type LoneProps } from './lone.tsx'
import { refusalText } from './refusal-text.ts'

type Step = 'password' | 'code' | 'forgotten' | 'sent' | 'unsent'

/** Address and password, then the code of the second factor if the person has one. */
export function SignIn({ texts, onLanguage, onEnter }: LoneProps & { onEnter: (me: Me) => void }) {
  const words = texts.signIn
  const format = new Format(texts.code as Language)
  const [step, setStep] = useState<Step>('password')
  const [email, setEmail] = useState('')
  const [password, setPassword] = useState('')
  const [code, setCode] = useState('')
  const [trouble, setTrouble] = useState<{
    readonly at?: 'code'
    readonly text: string
    readonly more?: string
  }>()
  const [isBusy, setBusy] = useState(false)
  const form = useRef<HTMLFormElement>(null)
  useEffect(() => form.current?.querySelector('input')?.focus(), [step])
  const turn = (to: Step) => {
    setStep(to)
    setTrouble(undefined)
  }
  const work = async () => {
    if (step === 'forgotten') {
      if (email.trim() === '') return setTrouble({ text: words.emailMissing })
      const { lacksMail } = await act('forgotPassword', { email: email.trim() })
      return turn(lacksMail ? 'unsent' : 'sent')
    }
    if (email.trim() === '' || password === '') return setTrouble({ text: words.missing })
    if (step === 'code' && code.trim() === '') return setTrouble({ at: 'code', text: words.codeMissing })
    const given = {
      email: email.trim(),
      password,
      ...(step === 'code' && { code: code.replaceAll(/\s/g, '') }),
    }
    onEnter(await act('signIn', given))
  }
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    if (isBusy) return
    setBusy(true)
    try {
      await work()
    } catch (error) {
      if (error instanceof Problem && error.kind === 'codeNeeded') return turn('code')
      const isCode = error instanceof Problem && error.kind === 'wrongCode'
      const left = error instanceof Problem ? error.fields.attemptsLeft : undefined
      const isWrong = error instanceof Problem && error.kind === 'unauthenticated'
      setTrouble({
        text: isWrong ? words.wrong : refusalText(error, texts, format),
        ...(isCode && { at: 'code' }),
        ...(isWrong && typeof left === 'number' && { more: words.left(left) }),
      })
    } finally {
      setBusy(false)
    }
  }
  const titles = {
    password: words.title,
    code: words.codeTitle,
    forgotten: words.forgottenTitle,
    sent: words.sent,
    unsent: words.unsent,
  }
  const actionLabels = { password: words.enter, code: words.enter, forgotten: words.send }
  return (
    <Lone texts={texts} onLanguage={onLanguage} title={titles[step]}>
      {step === 'sent' || step === 'unsent' ? (
        <p>{words[`${step}Hint`](email.trim())}</p>
      ) : (
        <form ref={form} class="panel panel-body stack" noValidate onSubmit={(event) => void submit(event)}>
          {trouble !== undefined && trouble.at === undefined && (
            <Notice tone="bad" title={trouble.text}>
              {trouble.more !== undefined && <p>{trouble.more}</p>}
            </Notice>
          )}
          {step === 'code' ? (
            <TextField
              key="code"
              name="code"
              label={words.code}
              hint={words.codeHint}
              error={trouble?.at === 'code' ? trouble.text : undefined}
              inputMode="numeric"
              autocomplete="one-time-code"
              maxLength={8}
              value={code}
              onInput={(event) => setCode(event.currentTarget.value)}
            />
          ) : (
            <TextField
              name="email"
              type="email"
              label={words.email}
              autocomplete="username"
              maxLength={254}
              value={email}
              onInput={(event) => setEmail(event.currentTarget.value)}
            />
          )}
          {step === 'password' && (
            <TextField
              name="password"
              type="password"
              label={words.password}
              autocomplete="current-password"
              maxLength={128}
              value={password}
              onInput={(event) => setPassword(event.currentTarget.value)}
            />
          )}
          <button class={`button main ${isBusy ? 'busy' : ''}`} type="submit" disabled={isBusy}>
            {actionLabels[step]}
          </button>
        </form>
      )}
      <div>
        <button
          class="button quiet"
          type="button"
          onClick={() => turn(step === 'password' ? 'forgotten' : 'password')}
        >
          {step === 'password' ? words.forgotten : words.back}
        </button>
      </div>
    </Lone>
  )
}
