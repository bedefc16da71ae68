import { Format, go, type Language, Notice, Problem, TextField } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import { act, base } from './context.ts'
import { Lone, type LoneProps } from './lone.tsx'
import { refusalText } from './refusal-text.ts'

/** The minimum length of a password, the same as on the server. */
const sizeMin = 10

/** The page behind the link of an invitation, or of a forgotten password. */
export function PasswordPage({ texts, onLanguage, token }: LoneProps & { token: string }) {
  const words = texts.password
  const [password, setPassword] = useState('')
  const [again, setAgain] = useState('')
  const [errors, setErrors] = useState<{
    readonly first?: string
    readonly second?: string
    readonly all?: string
  }>({})
  const [email, setEmail] = useState('')
  const [link, setLink] = useState<'open' | 'ended'>()
  const fail = (error: unknown) => {
    const isEnded = error instanceof Problem && error.fields.field === 'token'
    setLink(isEnded ? 'ended' : 'open')
    if (!isEnded) setErrors({ all: refusalText(error, texts, new Format(texts.code as Language)) })
  }
  useEffect(() => void act('checkLink', { token }).then(() => setLink('open'), fail), [token])
  if (link === undefined) return null
  const isAsking = link === 'open' && email === ''
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    if (password.length < sizeMin) return setErrors({ first: words.short(sizeMin) })
    if (password !== again) return setErrors({ second: words.different })
    try {
      setEmail((await act('setPassword', { token, password })).email)
    } catch (error) {
      fail(error)
    }
  }
  return (
    <Lone
      texts={texts}
      onLanguage={onLanguage}
      title={isAsking ? words.title : email === '' ? words.ended : words.done}
    >
      {isAsking ? (
        <form class="panel panel-body stack" noValidate onSubmit={(event) => void submit(event)}>
          {errors.all !== undefined && <Notice tone="bad" title={errors.all} />}
          <TextField
            type="password"
            name="password"
            label={words.first}
            hint={words.hint(sizeMin)}
            error={errors.first}
            autocomplete="new-password"
            maxLength={128}
            autofocus
            value={password}
            onInput={(event) => setPassword(event.currentTarget.value)}
          />
          <TextField
            type="password"
            name="again"
            label={words.second}
            error={errors.second}
            autocomplete="new-password"
            maxLength={128}
            value={again}
            onInput={(event) => setAgain(event.currentTarget.value)}
          />
          <button class="button main" type="submit">
            {words.save}
          </button>
        </form>
      ) : (
        <p>{email === '' ? words.endedHint : words.doneHint(email)}</p>
      )}
      <div>
        <button class={`button ${isAsking ? 'quiet' : 'main'}`} type="button" onClick={() => go(base, true)}>
          {texts.signIn.enter}
        </button>
      </div>
    </Lone>
  )
}
