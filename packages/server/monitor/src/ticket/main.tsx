import {
  Brand,
  chosenLanguage,
  chosenTheme,
  Format,
  Icon,
  type Language,
  LanguageButton,
  Notice,
  Pairs,
  Problem,
  Server,
  showLanguage,
  showTheme,
} from '@tranca/web'
import { render } from 'preact'
import { useEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Ticket } from '../server/tickets.ts'
import { ticketEn } from '../texts/ticket-en.ts'
import { type TicketTexts, ticketPtBr } from '../texts/ticket-pt-br.ts'
import { dialedNumber } from './dialed-number.ts'

const lookMs = 4_000
const server = new Server()
const code = codeOf(location.pathname.replace(/^\/t\/?/, ''))

/** Decodes the ticket's code from the address, which may contain a stray percent sign. */
function codeOf(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

/** The page of a refusal, for the person who was refused. */
function App() {
  const [language, setLanguage] = useState<Language>(chosenLanguage)
  const [ticket, setTicket] = useState<Ticket>()
  const [trouble, setTrouble] = useState('')
  const texts = language === 'en' ? ticketEn : ticketPtBr
  const format = useMemo(() => new Format(language), [language])
  useEffect(() => {
    showLanguage(language)
    document.title = texts.title
  }, [language, texts])
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout>
    const look = async () => {
      try {
        setTicket(await server.ask<Ticket>(`/v1/monitor/ticket?ticket=${encodeURIComponent(code)}`))
        setTrouble('')
      } catch (error) {
        const kind = error instanceof Problem ? error.kind : ''
        setTrouble(kind || 'unreachable')
        if (kind === 'unknownTicket') return
      }
      timer = setTimeout(() => void look(), lookMs)
    }
    void look()
    return () => clearTimeout(timer)
  }, [])
  return (
    <div class="lone" data-state={ticket === undefined ? undefined : ticket.isFree ? 'free' : 'waiting'}>
      <header class="lone-head">
        <Brand />
        <span>
          {texts.ticket} <b class="code">{ticket?.ticket ?? code.slice(0, 16)}</b>
        </span>
      </header>
      <main class="lone-body">
        {trouble !== '' && <Trouble kind={trouble} texts={texts} />}
        {ticket && <Answer ticket={ticket} texts={texts} format={format} />}
      </main>
      <footer class="lone-foot">
        <span>{ticket && texts.valid(format.moment(ticket.endMs, ticket.nowMs))}</span>
        <LanguageButton texts={texts} onLanguage={setLanguage} />
      </footer>
    </div>
  )
}

function Trouble({ kind, texts }: { kind: string; texts: TicketTexts }) {
  if (kind !== 'unknownTicket') {
    return <Notice tone="warn" title={kind === 'tooManyAttempts' ? texts.paused : texts.trouble} />
  }
  return (
    <>
      <h1 class="ticket-cause">{texts.unknown}</h1>
      <p>{texts.unknownHint}</p>
      <form
        class="actions nowrap-row"
        onSubmit={(event) => {
          event.preventDefault()
          const typed = String(new FormData(event.currentTarget).get('ticket')).trim()
          if (typed !== '') location.assign(`/t/${encodeURIComponent(typed)}`)
        }}
      >
        <input
          class="input code"
          name="ticket"
          aria-label={texts.ticket}
          placeholder="K7Q2-M4PX"
          maxLength={16}
        />
        <button class="button" type="submit">
          {texts.open}
        </button>
      </form>
    </>
  )
}

const stepsOf: Readonly<Record<string, keyof TicketTexts['steps']>> = {
  exhausted: 'wait',
  timeout: 'wait',
  overMax: 'rule',
  reservedForOthers: 'rule',
  coolDown: 'coolDown',
}

function Answer({ ticket, texts, format }: { ticket: Ticket; texts: TicketTexts; format: Format }) {
  const { what, isFree, nowMs, ahead, holders, more, used, total, product, atMs, helpDesk, telephone } =
    ticket
  const cause = ticket.cause === 'timeout' ? 'exhausted' : ticket.cause
  const say = texts.causes[cause] ?? texts.causes.other
  const state = total > 0 ? texts.used(format.number(used), format.number(total)) : ''
  return (
    <>
      <div>
        <h1 class="ticket-cause">{isFree ? texts.free : say(what, format.number(total))}</h1>
        {isFree && <p class="quiet">{texts.freeHint}</p>}
      </div>
      {isFree ? (
        <div class="place free" role="status">
          <span class="figure">
            <Icon name="ok" />
          </span>
          <p>
            <b>{texts.freeNow}</b>
            <br />
            {texts.again(what)}
          </p>
        </div>
      ) : (
        // The queue is mentioned only with its real waiters, because the refused user is not in it.
        ahead !== undefined &&
        ahead > 0 && (
          <div class="place" role="status">
            <span class="figure">{format.number(ahead)}</span>
            <p>
              <b>{texts.ahead(ahead)}</b>
              <br />
              {texts.aheadHint}
            </p>
          </div>
        )
      )}
      <Bell isFree={isFree} texts={texts} />
      {!isFree && <Ask ticket={ticket} texts={texts} />}
      {!isFree && holders.length + more > 0 && (
        <section>
          <h2>{texts.holders}</h2>
          <ul class="people">
            {holders.map(({ name, sinceMs }, at) => (
              <li key={`${at} ${name}`}>
                <span>{name}</span>
                <span class="quiet">
                  {texts.since(format.moment(sinceMs, nowMs), format.ago(nowMs - sinceMs))}
                </span>
              </li>
            ))}
            {more > 0 && (
              <li class="quiet">
                {holders.length > 0 ? texts.more(format.number(more)) : texts.inUse(format.number(more))}
              </li>
            )}
          </ul>
        </section>
      )}
      {!isFree && (
        <section>
          <h2>{texts.steps2}</h2>
          <ol class="steps gap-top">
            {texts.steps[stepsOf[ticket.cause] ?? 'support'].map((step) => (
              <li key={step}>{step}</li>
            ))}
          </ol>
        </section>
      )}
      {telephone !== '' && (
        <a class="button large" href={dialedNumber(telephone)}>
          <Icon name="phone" />
          {texts.support(helpDesk, telephone)}
        </a>
      )}
      <section>
        <h2>{texts.asked}</h2>
        <div class="gap-top">
          <Pairs
            pairs={[
              [texts.when, format.exact(atMs)],
              [texts.product, product > 0 ? `${what} (${product})` : what],
              [texts.state, state],
            ]}
          />
        </div>
      </section>
    </>
  )
}

/** The button that asks a holder whether they still need the license. */
function Ask({ ticket: { ticket, mayAsk }, texts }: { ticket: Ticket; texts: TicketTexts }) {
  const [said, setSaid] = useState('')
  if (!mayAsk && said === '') return null
  const ask = async () => {
    const body = { ticket, language: document.documentElement.lang }
    try {
      const { isAsked } = await server.ask<{ isAsked: boolean }>('/v1/monitor/ticket/ask', {
        method: 'POST',
        body,
      })
      setSaid(isAsked ? texts.askDone : texts.askNobody)
    } catch {
      setSaid(texts.trouble)
    }
  }
  return (
    <div class="stack tight">
      <button class="button large" type="button" disabled={said !== ''} onClick={() => void ask()}>
        <Icon name="balloon" />
        {texts.ask}
      </button>
      <p class="quiet small" role="status">
        {said || texts.askHint}
      </p>
    </div>
  )
}

/** The button that turns on a sound for when a license is free. Browsers play sounds only after a click. */
function Bell({ isFree, texts }: { isFree: boolean; texts: TicketTexts }) {
  const sound = useRef<AudioContext>(undefined)
  const [isOn, setOn] = useState(false)
  useEffect(() => {
    if (!isOn || !isFree || sound.current === undefined) return
    beep(sound.current)
    setOn(false)
  }, [isOn, isFree])
  if (isFree) return null
  return (
    <div class="stack tight">
      <button
        class={`button large ${isOn ? '' : 'main'}`}
        type="button"
        aria-pressed={isOn}
        onClick={() => {
          sound.current ??= new AudioContext()
          setOn(!isOn)
        }}
      >
        <Icon name="bell" />
        {isOn ? texts.telling : texts.tell}
      </button>
      <p class="quiet small">{texts.tellHint}</p>
    </div>
  )
}

function beep(context: AudioContext): void {
  for (const [at, pitch] of [660, 880, 1_100].entries()) {
    const tone = context.createOscillator()
    const volume = context.createGain()
    const from = context.currentTime + at * 0.18
    tone.frequency.value = pitch
    volume.gain.setValueAtTime(0.2, from)
    volume.gain.exponentialRampToValueAtTime(0.001, from + 0.17)
    tone.connect(volume).connect(context.destination)
    tone.start(from)
    tone.stop(from + 0.18)
  }
}

showTheme(chosenTheme())
render(<App />, document.getElementById('app')!)
