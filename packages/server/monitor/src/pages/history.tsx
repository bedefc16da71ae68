import { Curve, changeQuery, Empty, type Line, Panel } from '@tranca/web'
import { useMemo } from 'preact/hooks'
import type { UseHistory } from '../server/history.ts'
import { useMonitor } from './context.ts'
import { ContractUse } from './contract-use.tsx'
import { Count } from './count.tsx'
import { ExportLink } from './export-link.tsx'
import { halfHourMs, useHistory } from './history-data.ts'
import { Loading } from './loading.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { Report } from './report.tsx'

const periods = [24, 7 * 24, 30 * 24] as const

/** The page of license use over several days, which helps to negotiate the contract. */
export function HistoryPage({ query }: PageProps) {
  const { texts } = useMonitor()
  if (query.get('report')) return <Report />
  if (query.get('hours')) return <Curved query={query} />
  return (
    <>
      <PageHead title={texts.pages.history}>
        <Choices />
      </PageHead>
      <ContractUse query={query} />
    </>
  )
}

/**
 * The choice of the period that is shown.
 *
 * @param hours the chosen period, or absent for thirteen months
 */
function Choices({ hours }: { hours?: number }) {
  const { history: words, contractUse } = useMonitor().texts
  return (
    <>
      <fieldset class="segments" aria-label={words.period}>
        {[...periods, undefined].map((one) => (
          <button
            key={one}
            type="button"
            aria-pressed={one === hours}
            onClick={() => changeQuery({ hours: String(one ?? '') }, true)}
          >
            {one === undefined ? contractUse.period : words.periods(one / 24)}
          </button>
        ))}
      </fieldset>
      <button class="button" type="button" onClick={() => changeQuery({ report: '1' }, true)}>
        {words.report}
      </button>
    </>
  )
}

function Curved({ query }: PageProps) {
  const { texts } = useMonitor()
  const words = texts.history
  const hours = periods.find((one) => String(one) === query.get('hours')) ?? periods[0]
  const product = query.get('product') ?? ''
  const history = useHistory(`hours=${hours}&products=${encodeURIComponent(product)}`)
  return (
    <>
      <PageHead title={texts.pages.history}>
        <label class="check">
          {words.product}{' '}
          <select
            class="input auto"
            value={product}
            onChange={(event) => changeQuery({ product: event.currentTarget.value }, true)}
          >
            <option value="">{words.highest}</option>
            {history?.products.map((one) => (
              <option key={one.product} value={String(one.product)}>
                {one.product} {one.name}
              </option>
            ))}
          </select>
        </label>
        <Choices hours={hours} />
        <ExportLink list="hours" query={new URLSearchParams({ hours: String(hours), product })} />
      </PageHead>
      {history === undefined && <Loading />}
      {history !== undefined &&
        (history.units.every((value) => value === 0) ? (
          <Empty title={texts.overview.noCurve}>{texts.overview.noCurveHint}</Empty>
        ) : (
          <div class="stack">
            <Curves history={history} isOne={product !== ''} />
            <Panel title={words.byHour}>
              <HourTable history={history} />
              <p class="panel-foot">{words.note}</p>
            </Panel>
          </div>
        ))}
    </>
  )
}

function Curves({ history, isOne }: { history: UseHistory; isOne: boolean }) {
  const { texts, format } = useMonitor()
  const words = texts.history
  const { hours, lines, connections, users } = history
  const times = useMemo(() => hours.map((atMs) => atMs + halfHourMs), [hours])
  const units = useMemo<readonly Line[]>(() => {
    const [one] = lines
    if (!isOne || one === undefined) return lines.map(({ name, peak }) => ({ name, values: peak }))
    return [
      { name: words.peakOf(one.name), values: one.peak },
      { name: words.average, values: one.average },
    ]
  }, [lines, isOne, words])
  const people = useMemo<readonly Line[]>(
    () => [
      { name: words.connections, values: connections },
      ...(users ? [{ name: words.users, values: users }] : []),
    ],
    [connections, users, words],
  )
  const marks = history.leaders.map(({ atMs }) => atMs)
  const shared = { times, format, marks, height: 220 }
  const labelOf = (shown: readonly Line[]) =>
    texts.overview.curveLabel(shown.map(({ name }) => name).join(', '))
  return (
    <div class="cols-2">
      <Panel title={texts.overview.used}>
        <div class="panel-body">
          <Curve {...shared} lines={units} label={labelOf(units)} />
        </div>
      </Panel>
      <Panel title={users ? words.people : words.connections}>
        <div class="panel-body">
          <Curve {...shared} lines={people} label={labelOf(people)} />
        </div>
      </Panel>
    </div>
  )
}

function HourTable({ history }: { history: UseHistory }) {
  const { texts, format } = useMonitor()
  const words = texts.history
  const { hours, units, connections, users, refused } = history
  // The page is drawn each second, and formatting the hours of a month takes long.
  const latest = useMemo(
    () => hours.map((atMs, at) => ({ at, name: format.moment(atMs, hours.at(-1)!) })).toReversed(),
    [hours, format],
  )
  return (
    <section class="table-scroll tall-less" tabIndex={0} aria-label={texts.pages.history}>
      <table class="dense">
        <thead>
          <tr>
            <th scope="col">{words.hour}</th>
            {[words.units, words.connections, ...(users ? [words.users] : []), words.refused].map((title) => (
              <th scope="col" class="num" key={title}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {latest.map(({ at, name }) => (
            <tr key={hours[at]}>
              <th scope="row">{name}</th>
              {[units, connections, ...(users ? [users] : []), refused].map((values, column) => (
                // The position can be the key, because the columns never change their order.
                <td class="num" key={String(column)}>
                  <Count value={values[at]!} />
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}
