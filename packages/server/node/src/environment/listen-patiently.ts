import type { Logger } from 'pino'
import { limits } from '../limits.ts'
import type { Clock } from './clock.ts'

/**
 * The error codes of `listen` that may be temporary. At boot, the network may come up after this process starts. After
 * a restart, the previous process may still hold the port.
 */
const temporaryErrorCodes: ReadonlySet<string> = new Set([
  'EADDRINUSE',
  'EADDRNOTAVAIL',
  'ENETDOWN',
  'ENOTFOUND',
  'EAI_AGAIN',
  'EMFILE',
  'ENFILE',
])

/** Is told once of each address at which the member cannot listen yet, with the system's error code. */
export type OnListenDelayed = (address: string, code: string) => void

/**
 * Opens a listener. After an error that may be temporary, it logs a warning and retries until the signal `patience` is
 * aborted. Without that signal, it does not retry.
 */
export async function listenPatiently<T>(options: {
  readonly address: string
  readonly open: () => Promise<T>
  readonly patience: AbortSignal | undefined
  readonly onDelayed?: OnListenDelayed | undefined
  readonly clock: Pick<Clock, 'after'>
  readonly logger: Logger
}): Promise<T> {
  const { address, open, patience, onDelayed, clock, logger } = options
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await open()
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      if (patience === undefined || patience.aborted || !temporaryErrorCodes.has(code ?? '')) throw error
      logger.warn({ address, code, reason: message }, 'cannot listen yet; the node tries again')
      if (isFirst) onDelayed?.(address, code!)
      await new Promise<void>((resolve) => {
        const cancel = clock.after(limits.listenRetryMs, resolve)
        patience.addEventListener('abort', () => {
          cancel()
          resolve()
        })
      })
    }
  }
}
