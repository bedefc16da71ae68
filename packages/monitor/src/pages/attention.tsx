import { describe } from '@tranca/health/texts'
import { Empty, type Format, Icon, Panel } from '@tranca/web'
import type { Attention } from '../server/attention.ts'
import { to, useMonitor } from './context.ts'

export function AttentionList({
  found,
  hasShortage = false,
}: {
  found: readonly Attention[] | undefined
  hasShortage?: boolean
}) {
  const { texts, format } = useMonitor()
  const { overview } = texts
  return (
    <Panel
      title={overview.attention}
      aside={found && found.length > 0 && <span class="quiet">{found.length}</span>}
    >
      {found?.length === 0 && hasShortage && <Empty title={texts.shortage.nothingElse} />}
      {found?.length === 0 && !hasShortage && (
        <Empty title={overview.allWell} isGood>
          {overview.allWellHint}
        </Empty>
      )}
      <ul class="attention">
        {found?.map((one) => {
          const { title, advice } =
            one.code === 'licenseMissing'
              ? { title: overview.noKey, advice: overview.noKeyHint }
              : wordsOf(one, format)
          return (
            <li key={title}>
              <a href={pageOf(one)}>
                <Icon name={one.level} label={overview.levels[one.level]} tone={one.level} />
                <b>{title}</b>
                {advice !== '' && <span class="more">{advice}</span>}
              </a>
            </li>
          )
        })}
      </ul>
    </Panel>
  )
}

function wordsOf(one: Attention, format: Format) {
  const { language } = format
  return describe(one, {
    language,
    moment: (wallMs) => `${format.day(wallMs)}, ${format.time(wallMs)}`,
    date: (wallMs) => format.day(wallMs),
    duration: (ms) => format.duration(ms),
    number: (value) => format.number(value),
    day: (day) => format.calendarDay(day),
    said: (sentence) =>
      (language === 'pt-BR' && sentence === one.values.reason && one.reasonPtBr) || sentence,
  })
}

/** What a tax authority still has to hear. */
const openFilings = 'open,exported,rejected,reopened'

/** Where somebody can see more, or act. */
function pageOf({ code, topic, values }: Attention): string {
  if (topic === 'cluster') return to('cluster')
  if (topic === 'license') return to('authorization')
  switch (code) {
    case 'productFull':
    case 'productQueued':
    case 'usersWaiting':
    case 'productNearlyFull':
    case 'homologationFull':
      return to('connections', { productId: Number(values.product) })
    case 'usersRefused':
    case 'moreBlocked':
      return to('refusals')
    case 'noUnits':
      return to('authorization')
    case 'moreProducts':
      return to('licenses', { sort: '-percent' })
    case 'inDoubt':
    case 'numberSetAside':
      return to('numbering', { list: 'doubts' })
    case 'issuedTwice':
      return to('numbering', { list: 'gaps', reason: 'issued twice' })
    case 'gapsDue':
    case 'gapsOverdue':
      return to('numbering', { list: 'gaps', filing: openFilings })
    case 'numbersStranded':
    case 'moreStranded':
      return to('numbering', { list: 'gaps', kind: 'free' })
    case 'documentsDiffer':
    case 'moreReconciliations':
      return to('numbering', { sort: '-differences' })
    case 'sequenceEnds':
    case 'moreSequences':
      return to('numbering', { sort: '-share' })
    default:
      return to('numbering')
  }
}
