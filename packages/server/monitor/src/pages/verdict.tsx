import { caveatOf, describeVerdict, worstLine } from '@tranca/health/texts'
import { Icon, useLive, useSeconds } from '@tranca/web'
import { useMonitor } from './context.ts'
import { styleOf } from './finding-style.ts'

const VERDICT_AGE_MAX_MS = 10_000
const tones = { works: 'ok', partly: 'bad', stopped: 'bad', unknown: 'warn', unused: 'off' } as const

/** Whether numbers, locks and licenses work: the verdict of `tranca status`. */
export function Verdict({ only }: { only?: 'numbers' }) {
  const { texts, format, now, silentMs } = useMonitor()
  const { nowMs } = useLive()
  useSeconds()
  if (now === undefined)
    return (
      <div class="panel panel-body">
        <span class="bone" />
      </div>
    )
  // An old verdict is hidden, because its "works" could be false. A banner says that the connection is lost.
  if (silentMs() > VERDICT_AGE_MAX_MS) return null
  const style = { language: format.language, moment: (wallMs: number) => format.moment(wallMs, nowMs()) }
  const lines = describeVerdict(now.verdict, style).filter(
    ({ services }) => only === undefined || services.includes(only),
  )
  const { worstFinding } = now
  const caveat = caveatOf(now, format.language)
  const entry = now.attention.find(
    ({ code, values }) => code === worstFinding?.code && values.reason === worstFinding.values?.reason,
  )
  return (
    <ul class="verdict" aria-label={texts.header.facts}>
      {lines.map(({ services, state, title, detail }, at) => {
        const worst = at === 0 ? worstFinding : undefined
        const tone = worst?.needsPerson && state === 'works' ? 'warn' : tones[state]
        return (
          <li key={services[0]} class={tone}>
            <Icon name={tone} />
            <div>
              <h2>{worst && caveat ? `${title}. ${caveat}.` : title}</h2>
              {detail !== '' && <p>{detail}</p>}
              {worst && <p>{worstLine(worst, styleOf(format, entry))}</p>}
            </div>
          </li>
        )
      })}
    </ul>
  )
}
