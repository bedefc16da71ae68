import type { Logger } from 'pino'

/** The fields of log lines that contain the numeric id of a member. */
const memberIdFields = ['peer', 'member', 'leader'] as const

/** Returns a logger that adds the name of a member beside its id in each line: `{"peer":2,"peerName":"n2"}`. */
export function namedLog(logger: Logger, nameOf: (id: number) => string | undefined): Logger {
  const log = (fields: object): object => {
    let named = fields
    for (const field of memberIdFields) {
      const id = (fields as Readonly<Record<string, unknown>>)[field]
      const name = typeof id === 'number' ? nameOf(id) : undefined
      if (name !== undefined) named = { ...named, [`${field}Name`]: name }
    }
    return named
  }
  return logger.child({}, { formatters: { log } })
}
