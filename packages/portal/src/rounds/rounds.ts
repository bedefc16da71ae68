import { loggerOf } from '@tranca/http/log'
import type { Service } from '../service.ts'
import { sendEvents } from './hooks.ts'
import { type BackupOptions, backUp, tidy } from './housekeeping.ts'
import { warnOfVendorKey } from './key-notices.ts'
import { type Post, sendMails } from './mails.ts'
import { warnOfEnds, warnOfSilence } from './warnings.ts'

export interface RoundsOptions {
  readonly post?: Post | undefined
  readonly backup?: BackupOptions | undefined
  /** Looks for keys that a restored store does not have. */
  readonly findUnknownKeys?: (() => Promise<void>) | undefined
}

const SECOND_MS = 1_000
const HOUR_MS = 3_600 * SECOND_MS

/** Starts the service's periodic tasks. A round that fails is logged, and the next one tries again. */
export function startRounds(
  service: Service,
  { post, backup, findUnknownKeys }: RoundsOptions,
): { stop(): Promise<void> } {
  const tasks: readonly (readonly [everyMs: number, name: string, work: () => Promise<unknown>])[] = [
    [5 * SECOND_MS, 'mails', async () => post && sendMails(service, post)],
    [5 * SECOND_MS, 'webhooks', () => sendEvents(service)],
    [60 * SECOND_MS, 'unknown keys', async () => findUnknownKeys?.()],
    [HOUR_MS, 'warnings', () => warnOfEnds(service)],
    [HOUR_MS, 'vendor key', () => warnOfVendorKey(service)],
    [24 * HOUR_MS, 'usage', () => warnOfSilence(service)],
    [24 * HOUR_MS, 'housekeeping', () => tidy(service)],
    [HOUR_MS, 'backup', async () => backup && backUp(service, backup)],
  ]
  const timers = new Set<NodeJS.Timeout>()
  const running = new Set<Promise<void>>()
  let isStopped = false
  for (const [everyMs, name, work] of tasks) {
    const round = (): void => {
      const run = work()
        .catch((err: unknown) => loggerOf(service.log).error({ err }, name))
        .then(() => {
          running.delete(run)
          if (!isStopped) plan(everyMs)
        })
      running.add(run)
    }
    const plan = (ms: number): void => {
      const timer = setTimeout(() => {
        timers.delete(timer)
        round()
      }, ms)
      timers.add(timer)
    }
    plan(SECOND_MS)
  }
  return {
    async stop() {
      isStopped = true
      for (const timer of timers) clearTimeout(timer)
      await Promise.all(running)
    },
  }
}
