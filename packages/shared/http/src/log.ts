import { type Logger, pino } from 'pino'

/** Where a server logs: a pino logger, or a function that gets each message as a line of text. */
export type Log = Logger | ((line: string) => void)

/** The logger itself, or one that calls the function. Undefined: a silent one. */
export function loggerOf(log: Log = () => undefined): Logger {
  if (typeof log !== 'function') return log
  const write = (json: string) => {
    const { msg, err } = JSON.parse(json) as { msg: string; err?: { stack?: string } }
    log(err === undefined ? msg : `${msg}: ${err.stack ?? err}`)
  }
  return pino({}, { write })
}
