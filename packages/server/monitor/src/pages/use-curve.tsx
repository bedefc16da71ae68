import { Curve, Empty, Panel, useLive } from '@tranca/web'
import { useMemo, useState } from 'preact/hooks'
import type { LeaderChange } from '../server/recent.ts'
import { to, useMonitor } from './context.ts'
import { halfHourMs, useHistory } from './history-data.ts'
import { Loading } from './loading.tsx'
import { useRecent } from './use-recent.ts'

const modes = ['recent', 'day'] as const
type Mode = (typeof modes)[number]

/** The hours of data from which the curve of the last day is worth drawing. */
const hoursForDay = 3

/** The curve of the units in use, over the last day or over the last minutes. */
export function UseCurve() {
  const { texts } = useMonitor()
  const { overview } = texts
  const day = useHistory('hours=24')
  const [chosen, setChosen] = useState<Mode>()
  if (day === undefined) return <Loading />
  const used = day.units.filter((units) => units > 0).length
  const mode = chosen ?? (used < hoursForDay ? 'recent' : 'day')
  const choice = (
    <fieldset class="segments small" aria-label={texts.history.period}>
      {modes.map((one) => (
        <button key={one} type="button" aria-pressed={one === mode} onClick={() => setChosen(one)}>
          {overview.curves[one]}
        </button>
      ))}
    </fieldset>
  )
  const Shown = mode === 'day' ? DayCurve : RecentCurve
  return (
    <Panel title={overview.used} aside={choice}>
      <Shown />
    </Panel>
  )
}

function DayCurve() {
  const { texts, format } = useMonitor()
  const history = useHistory('hours=24')
  const { overview } = texts
  const times = useMemo(() => history?.hours.map((atMs) => atMs + halfHourMs) ?? [], [history])
  const lines = useMemo(
    () => history?.lines.map(({ name, peak }) => ({ name, values: peak })) ?? [],
    [history],
  )
  if (history === undefined) return <div class="panel-body curve-space" />
  if (lines.length === 0) return <Empty title={overview.noCurve}>{overview.noCurveHint}</Empty>
  return (
    <>
      <div class="panel-body">
        <Curve
          times={times}
          lines={lines}
          format={format}
          label={overview.curveLabel(lines.map(({ name }) => name).join(', '))}
          marks={history.leaders.map(({ atMs }) => atMs)}
        />
      </div>
      <Foot leaders={history.leaders}>{overview.curveFoot}</Foot>
    </>
  )
}

/** The curve of the last minutes, which moves while the page is open. */
function RecentCurve() {
  const { texts, format } = useMonitor()
  const { overview } = texts
  const recent = useRecent()
  const lines = useMemo(
    () =>
      recent === undefined
        ? []
        : [
            { name: overview.used, values: recent.units },
            { name: overview.connections, values: recent.connections },
          ],
    [recent, overview],
  )
  if (recent === undefined) return <div class="panel-body curve-space" />
  return (
    <>
      <div class="panel-body">
        <Curve
          times={recent.times}
          lines={lines}
          format={format}
          label={overview.recentLabel}
          marks={recent.leaders.map(({ atMs }) => atMs)}
        />
      </div>
      <Foot leaders={recent.leaders}>{overview.recentFoot}</Foot>
    </>
  )
}

/** The caption of the curve. It explains the dashed line of a leader change, if there is one. */
function Foot({ leaders: [last], children }: { leaders: readonly LeaderChange[]; children: string }) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const silent = last?.silentMs === undefined ? '' : format.duration(last.silentMs)
  return (
    <p class="panel-foot spread-row">
      <span>
        {last === undefined
          ? children
          : texts.overview.leaderMark(format.moment(last.atMs, nowMs()), last.name, silent)}
      </span>
      <a href={to('history', { hours: 24 })}>{texts.pages.history}</a>
    </p>
  )
}
