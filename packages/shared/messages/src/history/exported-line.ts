import { historyText } from '../texts/history-text.ts'
import { Wording } from '../texts/wording.ts'
import { fitted, parseActor } from './actor.ts'
import { isRefusalKind } from './note-queue.ts'

type Line = Parameters<typeof historyText>[1] & {
  readonly id: number
  readonly atMs: number
  readonly by: string
  readonly sinceMs?: number | undefined
  readonly untilMs?: number | undefined
  readonly incident?: string | undefined
  readonly incarnation?: string | undefined
}

const english = new Wording('en')
/** RFC 5424: log audit. */
const FACILITY = 13
const WARNING = 4
const NOTICE = 5
/** rsyslog cuts a message after 8 096 bytes. */
const JSON_SIZE_MAX = 7_500
/** Four texts of this size fit, also if each byte is escaped. */
const SHORT_SIZE = 150
const SEQUENCE_ID_MAX = 2_147_483_647

/** A line of the history as JSON. Only printable ASCII is left as it is, so no text can end the line or steer a terminal. */
export function jsonLine(cluster: string, line: Line): string {
  const whole = toJson(cluster, line, (text) => text)
  return whole.length <= JSON_SIZE_MAX ? whole : toJson(cluster, line, (text) => fitted(text, SHORT_SIZE))
}

/** The same as a message of RFC 5424. Users' texts are only in its JSON, which rsyslog's default files keep. */
export function syslogLine(cluster: string, line: Line): string {
  const { id, kind, atMs } = line
  const isTrouble =
    isRefusalKind(kind) ||
    (line.incident !== undefined && !kind.endsWith('.ended')) ||
    /^(history\.(hole|undelivered)|refusals\.counted)$/.test(kind)
  const priority = FACILITY * 8 + (isTrouble ? WARNING : NOTICE)
  const header = `<${priority}>1 ${timeOf(atMs)} ${token(cluster, 255)} tranca - ${token(kind, 32)}`
  return `${header} [meta sequenceId="${((id - 1) % SEQUENCE_ID_MAX) + 1}"] ${jsonLine(cluster, line)}`
}

function toJson(cluster: string, line: Line, fit: (text: string) => string): string {
  const { id, incarnation = '', kind, namespace, count = 1, sinceMs } = line
  const { who, program, from, via } = parseActor(line.by)
  const shown = { name: fit(line.name), value: fit(line.value), reason: fit(line.reason) }
  const json = JSON.stringify({
    seq: id,
    time: timeOf(line.atMs),
    cluster,
    incarnation,
    code: kind,
    who: fit(who),
    program: fit(program),
    from,
    via,
    values: { ...shown, namespace: namespace && fit(namespace) },
    count,
    since: sinceMs === undefined ? undefined : timeOf(sinceMs),
    until: line.untilMs === undefined ? undefined : timeOf(line.untilMs),
    text: fit(historyText(english, line, timeOf)),
  })
  return json.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
}

function timeOf(wallMs: number): string {
  return new Date(wallMs).toISOString()
}

function token(text: string, lengthMax: number): string {
  return text.replace(/[^!-~]/g, '_').slice(0, lengthMax) || '-'
}
