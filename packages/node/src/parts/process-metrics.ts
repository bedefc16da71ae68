import { monitorEventLoopDelay } from 'node:perf_hooks'
import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client'

const PREFIX = 'tranca_'
/** Each sample wakes the process. With the 10 ms of prom-client, samples were half of the wake-ups of an idle member. */
const SAMPLE_MS = 100
/** The samples of prom-client cannot be switched off, and its values include their interval. */
const UNUSED_SAMPLE_MS = 600_000

/** Registers the metrics of the process itself: memory, processor and event loop. */
export function measureProcess(register: Registry): void {
  collectDefaultMetrics({ register, prefix: PREFIX, eventLoopMonitoringPrecision: UNUSED_SAMPLE_MS })
  // Gauges whose names say that they are counters. The same numbers are there by type.
  for (const what of ['handles', 'requests', 'resources']) {
    register.removeSingleMetric(`${PREFIX}nodejs_active_${what}_total`)
  }
  const intervals = monitorEventLoopDelay({ resolution: SAMPLE_MS })
  intervals.enable()
  const delayOf = (intervalNs: number): number => Math.max(0, intervalNs - SAMPLE_MS * 1e6)
  const statistics: Record<string, () => number> = {
    min: () => delayOf(intervals.min),
    max: () => delayOf(intervals.max),
    mean: () => delayOf(intervals.mean),
    stddev: () => intervals.stddev,
    p50: () => delayOf(intervals.percentile(50)),
    p90: () => delayOf(intervals.percentile(90)),
    p99: () => delayOf(intervals.percentile(99)),
  }
  for (const [statistic, readNs] of Object.entries(statistics)) {
    const name = `${PREFIX}nodejs_eventloop_lag_${statistic}_seconds`
    register.removeSingleMetric(name)
    new Gauge({
      name,
      help: `Delay of the event loop since the last scrape: ${statistic}`,
      registers: [register],
      collect() {
        this.set(intervals.count === 0 ? 0 : readNs() / 1e9)
        // One scrape reads all gauges before this runs.
        queueMicrotask(() => intervals.reset())
      },
    })
  }
}
