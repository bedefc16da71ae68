import {
  chosenLanguage,
  chosenTheme,
  followLinks,
  type Language,
  LiveContext,
  showLanguage,
  showTheme,
  Toasts,
  usePlace,
} from '@tranca/web'
import { render } from 'preact'
import { useCallback, useEffect, useMemo, useState } from 'preact/hooks'
import type { Me } from '../api/index.ts'
import { textsOf } from '../texts/index.ts'
import { SignOut } from './account.tsx'
import { Companies } from './companies.tsx'
import { base, PortalContext, read, server } from './context.ts'
import { PortalFormat } from './format.ts'
import { Frame } from './frame.tsx'
import { Invitations } from './invitations.tsx'
import { Lone } from './lone.tsx'
import { dropSecondClicks } from './once.ts'
import { PasswordPage } from './password.tsx'
import { SecondFactor } from './second-factor.tsx'
import { SignIn } from './sign-in.tsx'

/** The interval at which pages reload their data. It can be long, because authorizations change once a day. */
const beatMs = 30_000

function App() {
  const [language, setLanguage] = useState<Language>(chosenLanguage)
  const [known, setKnown] = useState<{ readonly me: Me | null; readonly heardMs: number }>()
  const [beat, setBeat] = useState(0)
  const { path, query } = usePlace(base)
  const texts = textsOf(language)
  const format = useMemo(() => new PortalFormat(language), [language])
  server.language = language
  useEffect(() => showLanguage(language), [language])
  const onMe = useCallback((me: Me | null) => {
    server.page = me?.page ?? ''
    // Another tab may switch the company; this one stays with the company that it shows.
    server.headers = me?.company ? { 'tranca-company': encodeURIComponent(me.company.taxId) } : {}
    setKnown({ me, heardMs: performance.now() })
  }, [])
  const refresh = useCallback(() => setBeat((count) => count + 1), [])
  useEffect(() => {
    server.onStranger = () => onMe(null)
    const timer = setInterval(refresh, beatMs)
    return () => clearInterval(timer)
  }, [])
  const isInside = known?.me !== null
  useEffect(() => {
    // An open page stays as it is if the service is unreachable for a moment.
    if (isInside) {
      const company = server.headers['tranca-company']
      read('me', {}).then(
        // An answer from before a switch of the company must not switch back.
        (me) => server.headers['tranca-company'] === company && onMe(me),
        () => setKnown((before) => before ?? { me: null, heardMs: 0 }),
      )
    }
  }, [beat])
  const live = useMemo(
    () => ({
      beat,
      nowMs: () => (known?.me ? known.me.atMs + performance.now() - known.heardMs : Date.now()),
    }),
    [beat, known],
  )
  const me = known?.me
  const portal = useMemo(() => (me ? { texts, format, me, onMe, refresh } : undefined), [texts, format, me])
  const lone = { texts, onLanguage: setLanguage }
  if (path === 'password') return <PasswordPage {...lone} token={query.get('token') ?? ''} />
  if (me === undefined) return null
  if (portal === undefined || me === null) return <SignIn {...lone} onEnter={onMe} />
  const hasCompany = me.desk !== undefined || me.company !== undefined
  return (
    <PortalContext.Provider value={portal}>
      <LiveContext.Provider value={live}>
        {me.secondFactor === 'needed' ? (
          <Lone {...lone} title={texts.secondFactor.title}>
            <p>{texts.secondFactor.why}</p>
            <SecondFactor />
            <SignOut />
          </Lone>
        ) : hasCompany ? (
          <Frame path={path} query={query} onLanguage={setLanguage} />
        ) : (
          <Lone {...lone} title={texts.companies.choose}>
            <Invitations />
            <Companies />
            <SignOut />
          </Lone>
        )}
        <Toasts close={texts.close} />
      </LiveContext.Provider>
    </PortalContext.Provider>
  )
}

showTheme(chosenTheme())
followLinks(base)
dropSecondClicks()
render(<App />, document.getElementById('app')!)
