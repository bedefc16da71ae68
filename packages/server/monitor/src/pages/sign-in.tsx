import { Brand, Format, type Language, LanguageButton, Notice, Problem, TextField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Texts } from '../texts/index.ts'
import { type Me, server } from './context.ts'

interface SignInProps {
  readonly texts: Texts
  /** True if the person's sign-in has ended although they did not sign out. */
  readonly hasEnded: boolean
  readonly onLanguage: (language: Language) => void
  readonly onEnter: (me: Me & { readonly page?: string }) => void
}

export function SignIn({ texts, hasEnded, onLanguage, onEnter }: SignInProps) {
  const { signIn } = texts
  const [byToken, setByToken] = useState(false)
  const [trouble, setTrouble] = useState<{ readonly title: string; readonly text?: string }>()
  const [isBusy, setBusy] = useState(false)
  const enter = async (event: SubmitEvent) => {
    event.preventDefault()
    const form = new FormData(event.currentTarget as HTMLFormElement)
    const shown = Object.fromEntries([...form].map(([name, value]) => [name, String(value)]))
    if (Object.values(shown).some((value) => value === '')) {
      setTrouble({ title: byToken ? signIn.wrongToken : signIn.noPassword })
      return
    }
    setBusy(true)
    try {
      onEnter(await server.ask('/v1/sign-in', { method: 'POST', body: shown }))
    } catch (error) {
      setTrouble(troubleOf(error, texts, byToken))
    } finally {
      setBusy(false)
    }
  }
  return (
    <div class="lone">
      <header class="lone-head">
        <Brand />
        <LanguageButton texts={texts} onLanguage={onLanguage} />
      </header>
      <main class="lone-body middle">
        <h1>{signIn.title}</h1>
        {hasEnded && (
          <Notice title={signIn.ended}>
            <p>{signIn.endedHint}</p>
          </Notice>
        )}
        <form class="panel panel-body stack" noValidate onSubmit={(event) => void enter(event)}>
          {trouble && (
            <Notice tone="bad" title={trouble.title}>
              {trouble.text !== undefined && <p>{trouble.text}</p>}
            </Notice>
          )}
          {byToken ? (
            <TextField
              key="token"
              label={signIn.tokenField}
              name="token"
              type="password"
              autocomplete="off"
              autofocus
            />
          ) : (
            <>
              <TextField
                label={signIn.name}
                name="name"
                autocomplete="username"
                autocapitalize="none"
                autofocus
              />
              <TextField
                label={signIn.password}
                name="password"
                type="password"
                autocomplete="current-password"
              />
            </>
          )}
          <button class={`button main ${isBusy ? 'busy' : ''}`} type="submit" disabled={isBusy}>
            {signIn.enter}
          </button>
        </form>
        <div>
          <button
            class="button quiet"
            type="button"
            onClick={() => {
              setByToken(!byToken)
              setTrouble(undefined)
            }}
          >
            {byToken ? signIn.password2 : signIn.token}
          </button>
        </div>
        <p class="quiet small">{signIn.refused}</p>
        <form
          class="actions nowrap-row"
          onSubmit={(event) => {
            event.preventDefault()
            const ticket = String(new FormData(event.currentTarget).get('ticket')).trim()
            if (ticket !== '') location.assign(`/t/${encodeURIComponent(ticket)}`)
          }}
        >
          <input
            class="input code"
            name="ticket"
            aria-label={signIn.ticket}
            placeholder="K7Q2-M4PX"
            autocomplete="off"
            maxLength={16}
          />
          <button class="button" type="submit">
            {signIn.seeTicket}
          </button>
        </form>
      </main>
      <footer class="lone-foot" />
    </div>
  )
}

function troubleOf(error: unknown, { signIn, live, otherCode }: Texts, byToken: boolean) {
  if (!(error instanceof Problem)) return { title: live.lost, text: live.lostHint }
  const { remainingMs, attemptsLeft, reason, localUsersOnly } = error.fields
  if (typeof remainingMs === 'number') {
    const format = new Format(otherCode === 'en' ? 'pt-BR' : 'en')
    return { title: signIn.paused(format.duration(remainingMs)) }
  }
  if (error.status !== 401) return { title: error.message }
  if (byToken) return { title: signIn.wrongToken }
  if (reason === 'passwordsNeedTls') return { title: signIn.needsTls, text: signIn.needsTlsHint }
  // A refusal with a reason comes from the directory, such as for an expired password, and is shown as it is.
  if (reason !== undefined) return { title: error.message }
  if (typeof attemptsLeft !== 'number') return { title: signIn.wrong }
  const left = signIn.left(attemptsLeft)
  return { title: signIn.wrong, text: localUsersOnly === true ? `${left} ${signIn.localUsersOnly}` : left }
}
