import { adviceOf, describe } from '@tranca/health/texts'
import { CopyField, Empty, Icon, Pairs, Panel } from '@tranca/web'
import type { Attention, Card } from '../server/attention.ts'
import type { Texts } from '../texts/index.ts'
import { to, useMonitor } from './context.ts'
import { styleOf } from './finding-style.ts'
import { mayOpen } from './page-scopes.ts'

const levels = ['bad', 'warn', 'info'] as const
const services = ['numbers', 'locks', 'licenses'] as const

const levelOf = ({ finding, details }: Card) =>
  levels.find((level) => [finding, ...details].some((one) => one.level === level))!

/** One card for each cause, under Now, Today and Later. */
export function AttentionList({ cards, hasShortage }: { cards: readonly Card[]; hasShortage?: boolean }) {
  const { overview, shortage } = useMonitor().texts
  if (cards.length === 0) {
    return (
      <div class="panel">
        {hasShortage ? (
          <Empty title={shortage.nothingElse} />
        ) : (
          <Empty title={overview.allWell} isGood>
            {overview.allWellHint}
          </Empty>
        )}
      </div>
    )
  }
  return (
    <>
      {levels.map((level) => {
        const found = cards.filter((card) => levelOf(card) === level)
        return (
          found.length > 0 && (
            <Panel key={level} title={overview.levels[level]}>
              <ul class="cards">
                {found.map((card, at) => (
                  <CauseCard key={`${card.finding.code} ${at}`} card={card} />
                ))}
              </ul>
            </Panel>
          )
        )
      })}
    </>
  )
}

function CauseCard({ card }: { card: Card }) {
  const { texts, format, now, me } = useMonitor()
  const { overview } = texts
  const { finding, details } = card
  const { code, topic } = finding
  const level = levelOf(card)
  const isOutage = [finding, ...details].some(({ outage }) => outage)
  const stopped = services
    .filter(
      (service) =>
        topic === 'cluster' || service === (topic === 'numbers' || topic === 'locks' ? topic : 'licenses'),
    )
    .filter((service) => ['stopped', 'partly'].includes(now?.verdict[service].state ?? ''))
    .map((service) => overview.services[service])
  const [page, query] = pageOf(finding)
  const hasCommand = adviceOf(finding, styleOf(format)).some(({ runsOn }) => runsOn)
  const hasButton = mayOpen(me, page) && location.pathname !== to(page) && (page !== 'cluster' || !hasCommand)
  const isMemberAway = now?.members.some(({ isAlive }) => !isAlive)
  return (
    <li class={level}>
      <Icon name={level} tone={level} />
      <div class="stack tight">
        <h3>
          {code === 'licenseMissing' ? overview.noKey : describe(finding, styleOf(format, finding)).title}
        </h3>
        {code === 'licenseMissing' ? <p>{overview.noKeyHint}</p> : <Advice finding={finding} />}
        {details.map((one, at) =>
          describe(one, styleOf(format, one)).advice === '' ? (
            <p key={at}>{describe(one, styleOf(format, one)).title}</p>
          ) : (
            <details key={at}>
              <summary>{describe(one, styleOf(format, one)).title}</summary>
              <Advice finding={one} />
            </details>
          ),
        )}
        <div class="card-foot">
          <Pairs
            pairs={[
              [
                overview.stops,
                isOutage
                  ? stopped.join(', ') || overview.someServers
                  : level === 'info' ||
                      topic === 'locks' ||
                      code === 'productOver' ||
                      code === 'productDropped' ||
                      finding.isPast ||
                      stopped.length > 0
                    ? ''
                    : overview.nothingYet,
              ],
              [
                overview.avoid,
                level === 'bad' && (topic !== 'cluster' || isOutage || isMemberAway)
                  ? overview.mistakes[topic]
                  : '',
              ],
              [overview.who, overview.actors[ofKeyUsers.has(code) ? 'products' : topic]],
            ]}
          />
          {hasButton && (
            <a class={`button ${isOutage ? 'main' : 'small'}`} href={to(page, query)}>
              {overview.open(texts.pages[page])}
            </a>
          )}
        </div>
      </div>
    </li>
  )
}

function Advice({ finding }: { finding: Attention }) {
  const { texts, format } = useMonitor()
  const { runsOn: words } = texts.overview
  const named = finding.values.node ?? finding.member ?? finding.values.names
  const labels = { ...words, named: named === undefined ? words.anyMember : words.named(String(named)) }
  return (
    <>
      {adviceOf(finding, styleOf(format, finding)).map(({ text, runsOn }, at) =>
        runsOn === undefined ? (
          <p key={at}>{text}</p>
        ) : (
          <CopyField key={at} label={labels[runsOn]} text={text} words={texts} />
        ),
      )}
    </>
  )
}

/** The codes of findings about numbers that a key user can resolve without an administrator. */
const ofKeyUsers: ReadonlySet<Attention['code']> = new Set([
  'inDoubt',
  'numberSetAside',
  'issuedTwice',
  'gapsDue',
  'gapsOverdue',
  'numbersStranded',
])

/** Returns the page on which somebody can see more about a finding, or act on it. */
function pageOf({
  code,
  isPast,
  topic,
  values,
}: Attention): [page: keyof Texts['pages'], query?: Record<string, string | number>] {
  if (isPast) return ['audit', { show: 'faults', from: '24h' }]
  if (topic === 'cluster') return ['cluster']
  if (topic === 'license' || code === 'noUnits') return ['authorization']
  if (code === 'sequenceEnds' || code === 'moreSequences') return ['numbers', { sort: '-share' }]
  if (topic === 'numbers') return ['numbers']
  if (topic === 'locks') return ['locks', values.lock === undefined ? {} : { name: String(values.lock) }]
  if (code === 'gateHasUnit' || code === 'moreGateUnits') return ['named']
  if (['everybodyRefused', 'usersRefused', 'moreBlocked'].includes(code)) return ['refusals']
  return values.product === undefined
    ? ['licenses', { sort: '-percent' }]
    : ['connections', { productId: String(values.product) }]
}
