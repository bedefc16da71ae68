import { Curve, Empty, Panel } from '@tranca/web'
import { useMonitor } from './context.ts'
import { useRecent } from './use-recent.ts'

const rounded = (value: number | null) => (value === null ? null : Math.round(value * 10) / 10)

/** The requests per second and their delay in the last ten minutes. Each has its own curve, because their units differ. */
export function LoadCurves() {
  const { texts, format } = useMonitor()
  const words = texts.cluster.load
  const recent = useRecent()
  return (
    <div class="cols-2">
      {(['requestsPerS', 'delayMs'] as const).map((field) => {
        const { title, line, foot } = words[field]
        return (
          <Panel key={field} title={title} foot={foot}>
            {recent === undefined ? (
              <div class="panel-body curve-space" />
            ) : recent.load.times.length === 0 ? (
              <Empty title={words.none} />
            ) : (
              <div class="panel-body">
                <Curve
                  times={recent.load.times}
                  lines={[{ name: line, values: recent.load[field].map(rounded) }]}
                  format={format}
                  label={`${title}. ${foot}`}
                  marks={recent.leaders.map(({ atMs }) => atMs)}
                />
              </div>
            )}
          </Panel>
        )
      })}
    </div>
  )
}
