import { createInterface } from 'node:readline'
import { Histogram } from '@tranca/drill/internal'

/** One client of a load program in Node. */
export interface LoadClient {
  /** Does one operation after the other, until `onDone` returns false. */
  work(onDone: (tookMs: number) => boolean): Promise<void>
}

/** Speaks with {@link LoadProgram} on standard input and output, until the input ends. */
export async function serveRuns(clients: readonly LoadClient[]): Promise<never> {
  console.log('{"ready":true}')
  for await (const line of createInterface({ input: process.stdin })) {
    const [, warm, record] = /^run (\d+) (\d+)$/.exec(line) ?? []
    if (record === undefined) throw new Error(`${line}: expected run WARM_MS RECORD_MS`)
    console.log(JSON.stringify(await measure(clients, Number(warm), Number(record))))
  }
  process.exit(0)
}

async function measure(clients: readonly LoadClient[], warmMs: number, recordMs: number): Promise<object> {
  const histogram = new Histogram()
  const beginMs = performance.now() + warmMs
  const endMs = beginMs + recordMs
  let before: NodeJS.CpuUsage | undefined
  let used: NodeJS.CpuUsage | undefined
  const onDone = (tookMs: number): boolean => {
    const nowMs = performance.now()
    if (nowMs < beginMs) return true
    before ??= process.cpuUsage()
    if (nowMs > endMs) {
      used ??= process.cpuUsage(before)
      return false
    }
    histogram.record(tookMs)
    return true
  }
  await Promise.all(clients.map((client) => client.work(onDone)))
  const { count: operations, ...times } = histogram.quantiles()
  const cpuSeconds = (used!.user + used!.system) / 1e6
  return { operations, elapsedMs: recordMs, ...times, cpuSeconds, silenceMs: 0 }
}
