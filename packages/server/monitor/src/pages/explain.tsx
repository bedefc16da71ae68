import type { ResultOf } from '@tranca/client'
import type { LicenseKey } from '@tranca/license-key'
import { type Consequence, Dialog, Notice, SelectField, TextField, useAnswer, useLive } from '@tranca/web'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { type Explained, type ExplainRequest, explainAgain } from '../server/explain-again.ts'
import { useMonitor } from './context.ts'

const holdersShown = 4

/** Asks what a check-out would get now, and says why. A request that names what it wants is asked at once. */
export function ExplainDialog({ asked, onClose }: { asked: ExplainRequest; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.explain
  const {
    feature = '',
    product = 0,
    module: askedModule,
    user = '',
    group = '',
    company = '',
    host = '',
    ...rest
  } = asked
  const body = useAnswer<ResultOf<'key.show'>>(server, '/v1/ops/key.show').value?.body
  const modules = useMemo(
    () => (body ? ((JSON.parse(body) as Partial<LicenseKey>).modules ?? []) : []),
    [body],
  )
  const [module, setModule] = useState(String(askedModule ?? ''))
  const [what, setWhat] = useState(product > 0 ? String(product) : feature)
  const [who, setWho] = useState({ user, group, company, host })
  const [isMissing, setMissing] = useState(false)
  const [answer, setAnswer] = useState<Explained>()
  const [trouble, setTrouble] = useState('')
  const ask = async () => {
    const typed = what.trim()
    setTrouble('')
    setMissing(module === '' && typed === '')
    if (module === '' && typed === '') return
    const wanted =
      module !== ''
        ? { module: Number(module) }
        : /^\d+$/.test(typed)
          ? { product: Number(typed) }
          : { feature: typed }
    const send = (request: ExplainRequest) => {
      const query = new URLSearchParams(Object.entries(request).map(([name, value]) => [name, String(value)]))
      return server.ask<Explained>(`/v1/licenses/explain?${query}`)
    }
    setAnswer(await explainAgain(send, { ...rest, ...wanted, ...who }))
  }
  useEffect(() => {
    if (module !== '' || what !== '') ask().catch((error: Error) => setTrouble(error.message))
  }, [])
  const field = (name: keyof typeof who) => (
    <TextField
      label={words[name]}
      value={who[name]}
      maxLength={255}
      onInput={(event) => setWho({ ...who, [name]: event.currentTarget.value })}
    />
  )
  return (
    <Dialog
      title={words.title}
      sub={words.sub}
      back={texts.close}
      action={words.ask}
      onAction={ask}
      onClose={onClose}
    >
      {answer && <Answer answer={answer} />}
      {trouble !== '' && <Notice tone="bad" title={trouble} />}
      {(modules.length > 0 || module !== '') && (
        <SelectField
          label={words.module}
          value={module}
          onChange={(event) => setModule(event.currentTarget.value)}
        >
          <option value="">{words.noModule}</option>
          {modules.map(({ id, name }) => (
            <option key={id} value={String(id)}>
              {name}
            </option>
          ))}
        </SelectField>
      )}
      {module === '' && (
        <TextField
          label={words.feature}
          hint={words.featureHint}
          value={what}
          maxLength={255}
          error={isMissing ? words.missing : undefined}
          onInput={(event) => setWhat(event.currentTarget.value)}
        />
      )}
      <div class="cols-2">
        {field('user')}
        {field('group')}
        {field('company')}
        {field('host')}
      </div>
    </Dialog>
  )
}

function Answer({ answer }: { answer: Explained }) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.explain
  const { would, cause, tried, holders, place, rule, product, field } = answer
  const name = tried.find((one) => one.product === product)?.name ?? ''
  const steps: Consequence[] = tried.map(({ product: id, name: title, used, total, outcome }) => ({
    tone: outcome === 'free' || outcome === 'shared' || outcome === 'reused' ? 'ok' : 'warn',
    text: `${title === '' ? id : `${title} (${id})`}: ${[
      outcome !== 'notInContract' && words.used(format.number(used), format.number(total)),
      outcome !== 'exhausted' && texts.causes[outcome],
    ]
      .filter(Boolean)
      .join(', ')}`,
  }))
  const oldest = holders.toSorted((a, b) => a.sinceMs - b.sinceMs)
  return (
    <div class="stack" aria-live="polite">
      {would === 'grant' ? (
        <Notice tone="ok" title={words.granted(name === '' ? String(product) : `${name} (${product})`)} />
      ) : (
        <Notice tone="warn" title={words.refused(texts.causes[cause] ?? cause)}>
          {field !== undefined && <p>{words.lacks(words.parts[field] ?? field)}</p>}
          {rule && <p>{words.rule}</p>}
          {place !== undefined && <p>{words.place(place)}</p>}
        </Notice>
      )}
      {steps.length > 0 && (
        <div>
          <h3>{words.tried}</h3>
          <ol class="steps">
            {steps.map(({ text }) => (
              <li key={String(text)}>{text}</li>
            ))}
          </ol>
        </div>
      )}
      {oldest.length > 0 && (
        <div>
          <h3>{words.holders}</h3>
          <ul class="people">
            {oldest.slice(0, holdersShown).map(({ session, owner, user, client, sinceMs, endsMs }) => (
              <li key={`${session}/${owner}`}>
                <span>{user || owner}</span>
                <span class="quiet">
                  {endsMs === undefined
                    ? `${client}, ${format.ago(nowMs() - sinceMs)}`
                    : texts.connections.seatUntil(format.moment(endsMs, nowMs()))}
                </span>
              </li>
            ))}
            {oldest.length > holdersShown && <li class="quiet">{words.others}</li>}
          </ul>
        </div>
      )}
    </div>
  )
}
