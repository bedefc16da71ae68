import { monitorEventLoopDelay } from 'node:perf_hooks'
import { collectDefaultMetrics, Gauge, type Registry } from '@prometheus-io/client'

const PREFIX = 'tranca_'
/**
 * The interval for sampling the event loop delay. Each sample wakes the process. With the library's default of 10 ms,
 * samples cause half of the wake-ups of an idle member.
 */
const SAMPLE_MS = 100
/**
 * A very long interval for the library's own sampling of the event loop delay, because that sampling cannot be
 * disabled. Its results are not used, because they count the sampling interval as part of the delay.
 */
const UNUSED_SAMPLE_MS = 600_000

/** Registers the metrics of the process itself: memory, processor and event loop. */
export function measureProcess(register: Registry): void {
  collectDefaultMetrics({ register, prefix: PREFIX, eventLoopMonitoringPrecision: UNUSED_SAMPLE_MS })
  // Remove three of the library's default gauges, because their `_total` suffix wrongly suggests a counter. Its other
  // gauges give the same numbers, split by type.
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
        // Reset the histogram in a microtask, so that one scrape reads all gauges before the reset.
        queueMicrotask(() => intervals.reset())
      },
    })
  }
}
