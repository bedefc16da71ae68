import {
  Brand,
  chosenLanguage,
  chosenTheme,
  Format,
  followLinks,
  type Language,
  LiveContext,
  Notice,
  Problem,
  showLanguage,
  showTheme,
  Toasts,
  usePlace,
  useStream,
} from '@tranca/web'
import { type ComponentChildren, render } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { PageUpdate } from '../server/now.ts'
import { type Texts, textsOf } from '../texts/index.ts'
import { base, type Me, MonitorContext, server } from './context.ts'
import { Frame } from './frame.tsx'
import { mayOpen } from './page-scopes.ts'
import { pages } from './pages.ts'
import { SignIn } from './sign-in.tsx'

const staleMs = 5_000
const retryMs = 2_000

type SignedIn = Me & { readonly page?: string }

function App() {
  const [language, setLanguage] = useState<Language>(chosenLanguage)
  const [me, setMe] = useState<Me | null>()
  /** True if the sign-in has ended although the person did not sign out. */
  const [isOver, setOver] = useState(false)
  const known = useRef(me)
  known.current = me
  const [trouble, setTrouble] = useState('')
  const texts = textsOf(language)
  server.language = language
  useEffect(() => showLanguage(language), [language])
  useEffect(() => {
    server.onStranger = () => {
      setMe((before) => before ?? null)
      setOver(true)
    }
    server.onOtherPage = async () => {
      const before = known.current
      const next = await server.ask<SignedIn>('/v1/me')
      enter(next)
      return next.name === before?.name && next.role === before.role
    }
    const look = () => {
      server.ask<SignedIn>('/v1/me').then(enter, (error: Error) => {
        if (error instanceof Problem && error.status === 401) return
        // Without a leader the server cannot identify anybody, so the page shows the error instead of asking for a
        // password.
        setTrouble(error.message)
        setTimeout(look, retryMs)
      })
    }
    look()
  }, [])
  const enter = ({ page = '', ...person }: SignedIn) => {
    server.page = page
    setMe(person)
    setOver(false)
  }
  useEffect(() => {
    if (!me?.isProvisional || isOver) return undefined
    // A provisional sign-in is checked again until a leader confirms it. Errors are ignored, because the frame reports
    // them.
    const timer = setInterval(() => server.ask<SignedIn>('/v1/me').then(enter, () => undefined), retryMs)
    return () => clearInterval(timer)
  }, [me?.isProvisional, isOver])
  if (me === undefined) return trouble === '' ? null : <Waiting texts={texts} trouble={trouble} />
  const signIn = <SignIn texts={texts} hasEnded={me !== null} onLanguage={setLanguage} onEnter={enter} />
  if (me === null) return signIn
  return (
    <>
      <Inside
        // The key resets the pages for another person, who must not see what the previous one was doing.
        key={`${me.role} ${me.name}`}
        me={me}
        texts={texts}
        language={language}
        onLanguage={setLanguage}
        onLeave={() => setMe(null)}
      />
      {isOver && <Cover label={texts.signIn.title}>{signIn}</Cover>}
    </>
  )
}

/** Hides the page, with all that somebody has written there, until they have signed in again. */
function Cover({ label, children }: { label: string; children: ComponentChildren }) {
  const cover = useRef<HTMLDialogElement>(null)
  useEffect(() => {
    const element = cover.current
    const before = document.activeElement
    element?.showModal()
    return () => {
      element?.close()
      if (before instanceof HTMLElement && before.isConnected) before.focus()
    }
  }, [])
  return (
    <dialog
      ref={cover}
      class="whole"
      aria-label={label}
      onCancel={(event) => event.preventDefault()}
      onClose={({ currentTarget }) => {
        // Browsers close a modal dialog at the second Escape, whatever the page does, so it is opened again.
        if (currentTarget.isConnected) currentTarget.showModal()
      }}
    >
      {children}
    </dialog>
  )
}

/** The screen that is shown until the server has said who is signed in. */
function Waiting({ texts, trouble }: { texts: Texts; trouble: string }) {
  return (
    <div class="lone">
      <header class="lone-head">
        <Brand />
      </header>
      <main class="lone-body middle">
        <h1>{texts.signIn.title}</h1>
        <Notice tone="warn" title={trouble}>
          <p>{texts.live.again}</p>
        </Notice>
      </main>
    </div>
  )
}

function Inside({
  me,
  texts,
  language,
  onLanguage,
  onLeave,
}: {
  me: Me
  texts: Texts
  language: Language
  onLanguage: (language: Language) => void
  onLeave: () => void
}) {
  const { path, query } = usePlace(base)
  const { last: now, heardMs, waitsMs, count } = useStream<PageUpdate>('/v1/monitor/now', 'now')
  const format = useMemo(() => new Format(language), [language])
  const nowMs = useMemo(
    () => () => (now === undefined ? Date.now() : now.atMs + performance.now() - heardMs),
    [now, heardMs],
  )
  const live = useMemo(() => ({ beat: count, nowMs }), [count, nowMs])
  const ageMs = now?.licensesMs === undefined ? 0 : nowMs() - now.licensesMs
  const isStale = now !== undefined && (now.leader === undefined || ageMs > staleMs)
  const monitor = useMemo(
    () => ({ server, texts, format, me, now, isStale, silentMs: () => performance.now() - waitsMs }),
    [texts, format, me, now, isStale, waitsMs],
  )
  // The build of this tab's pages. It is taken from the first update, which comes from the server that sent them.
  const own = useRef<string>(undefined)
  own.current ??= now?.pages
  const isOutdated = now !== undefined && now.pages !== own.current
  const page = pages.find(({ name }) => name === (path || 'overview') && mayOpen(me, name))
  const title = page === undefined ? texts.soon : texts.pages[page.name]
  useEffect(() => {
    document.title = texts.title(title)
  }, [texts, title])
  return (
    <MonitorContext.Provider value={monitor}>
      <LiveContext.Provider value={live}>
        <Frame
          page={page}
          title={title}
          query={query}
          isOutdated={isOutdated}
          onLanguage={onLanguage}
          onLeave={onLeave}
        />
        <Toasts close={texts.close} />
      </LiveContext.Provider>
    </MonitorContext.Provider>
  )
}

showTheme(chosenTheme())
followLinks(base)
render(<App />, document.getElementById('app')!)
