import { setTimeout as pause } from 'node:timers/promises'
import type { Admin } from '@tranca/client'
import { collect } from '@tranca/client/internal'
import { jsonLine, syslogLine } from '@tranca/messages'
import { readPem } from '@tranca/tool/saved-file'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { parseEnd, parseMoment } from '../moments.ts'
import { wholeNumber } from '../numbers.ts'
import { warnOfMore } from '../pages.ts'

const DEFAULT_LIMIT = 30
/** The largest `--limit`. It is the number of history lines that the cluster keeps for a log server that is down. */
const LIMIT_MAX = 50_000
const LOOK_MS = 100
/** How long to wait for the first delivery to a log server. The leader's own timeout for it is 15 seconds. */
const VERDICT_MS = 20_000

interface Options {
  readonly limit?: string
  readonly from?: string
  readonly to?: string
  readonly faults?: boolean
  readonly format?: string
  readonly after?: string
  readonly sendTo?: string
  readonly sendCa?: string
  readonly insecure?: boolean
}

const formats = { json: jsonLine, syslog: syslogLine }
type Format = keyof typeof formats

export function addHistory(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'history',
      help: 'help.history',
      options: [
        ['--from <moment>', 'option.fromMoment'],
        ['--to <moment>', 'option.historyTo'],
        ['--faults', 'option.historyFaults'],
        ['--limit <count>', 'option.limit', String(DEFAULT_LIMIT)],
        ['--format <json|syslog>', 'option.historyFormat'],
        ['--after <seq>', 'option.historyAfter'],
        ['--send-to <url|off>', 'option.historyTarget'],
        ['--send-ca <file>', 'option.historyCa'],
        ['--insecure', 'option.historyInsecure'],
      ],
      shared: 'nodes',
      examples: [
        'tranca history',
        'tranca history --faults --from 24h',
        'tranca history --limit 5 -o json',
        'tranca history --format json --after 120',
        'tranca history --send-to tls://logs.example.com --send-ca logs-ca.crt',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: Options) => {
      const { limit, after, sendTo, sendCa, insecure } = options
      const format = formatOf(context, options.format)
      const refuseAny = (
        given: object,
        key: 'say.historyNeedsTarget' | 'say.historyOnlyTarget' | 'say.historyNoRange',
      ) => {
        const [flag] = Object.entries(given).find(([, value]) => value !== undefined) ?? []
        if (flag !== undefined) throw usage(context.texts.get(key, { flag }))
      }
      const range = { '--from': options.from, '--to': options.to, '--faults': options.faults }
      if (sendTo !== undefined) {
        refuseAny({ '--limit': limit, '--after': after, ...range }, 'say.historyOnlyTarget')
        return setTarget(context, sendTo, format ?? 'syslog', options)
      }
      refuseAny({ '--send-ca': sendCa, '--insecure': insecure }, 'say.historyNeedsTarget')
      if (format === undefined && after === undefined) return showLatest(context, options)
      refuseAny(range, 'say.historyNoRange')
      return printLines(context, format ?? 'json', options)
    },
  )
}

function formatOf({ texts }: Context, text: string | undefined): Format | undefined {
  if (text === undefined || text === 'json' || text === 'syslog') return text
  throw usage(texts.get('say.historyFormat', { text }))
}

async function showLatest(context: Context, options: Options): Promise<void> {
  const { out, texts } = context
  const { from, to, faults: onlyFaults } = options
  const limit =
    wholeNumber('--limit', options.limit, 1, LIMIT_MAX) ?? (from === undefined ? DEFAULT_LIMIT : LIMIT_MAX)
  const fromMs = from === undefined ? 0 : parseMoment('--from', from, context.io.now())
  const toMs = to === undefined ? Number.POSITIVE_INFINITY : parseEnd('--to', to, context.io.now())
  if (toMs <= fromMs) throw usage(texts.get('say.historyBackwards', { to }))
  const [{ incidentsOf, readHistory, timelineOf }, { printIncidents, printTimeline }] = await Promise.all([
    import('@tranca/health/internal'),
    import('../timeline.ts'),
  ])
  const history = await context.withAdmin((admin) => readHistory(admin))
  const { delivery } = history
  const entries = timelineOf(history, { fromMs, toMs, onlyFaults })
  const ids = new Set(entries.map(({ id }) => id))
  const lines = history.lines.filter(
    ({ id, atMs }) => ids.has(id) || (!onlyFaults && fromMs <= atMs && atMs < toMs),
  )
  const timeline = entries.slice(0, limit)
  const allIncidents = onlyFaults ? incidentsOf(history, { fromMs, toMs }) : undefined
  const incidents = allIncidents?.slice(0, limit)
  out.data({ lines: lines.slice(0, limit), timeline, incidents, delivery }, () => {
    // Faults are grouped into incidents only at a terminal. Scripts expect one line for each fault.
    const grouped = out.isForPerson ? allIncidents : undefined
    if (grouped) printIncidents(context, grouped.slice(0, limit))
    else printTimeline(context, timeline)
    const total = (grouped ?? entries).length
    if (total > limit) out.say('say.more', { limit, total })
    if (delivery) out.say('say.historyGoes', { target: delivery.target, count: delivery.waiting })
  })
  if (out.form === 'json') warnOfMore(out, limit, lines.length)
}

/**
 * Prints the history as a log server would get it, the oldest line first.
 * If lines after `--after` are gone, it prints the rest and exits with 1.
 */
async function printLines(context: Context, format: Format, options: Options): Promise<void> {
  const { out } = context
  const [seq, incarnation] = options.after?.split(/:(?=[^:]*$)/).reverse() ?? []
  const after = wholeNumber('--after', seq, 0, Number.MAX_SAFE_INTEGER)
  const limit = wholeNumber('--limit', options.limit, 1, LIMIT_MAX)
  const [{ status }, { rows, last }] = await context.withAdmin((admin) =>
    Promise.all([
      admin.request({ op: 'status' }),
      collect(admin, { op: 'history.list', timeline: true }, 'lines'),
    ]),
  )
  // With `--after`, leave out the lines before `wholeFrom`, because the cluster has kept only some of those.
  const all = rows.filter(({ id }) => after === undefined || id >= (last.wholeFrom ?? 0)).reverse()
  const [oldest, latest] = [last.wholeFrom ?? all[0]?.id ?? 1, all.at(-1)?.id ?? 0]
  // After a restore, the ids of lost history lines are used again. The incarnation tells such lines apart.
  const isOther = (line: (typeof all)[number]) =>
    incarnation !== undefined && line.incarnation !== incarnation
  const isLost =
    after !== undefined && (after > latest || all.some((line) => line.id === after && isOther(line)))
  const known = isLost
    ? (all.findLast((line) => incarnation !== undefined && !isOther(line))?.id ?? 0)
    : (after ?? 0)
  const fresh = all.filter(({ id }) => id > known)
  const lines = limit === undefined ? fresh : fresh.slice(0, limit)
  out.raw(lines.map((line) => `${formats[format](status.cluster, line)}\n`).join(''))
  warnOfMore(out, lines.length, fresh.length)
  if (after === undefined || (after + 1 >= oldest && !isLost)) return
  if (isLost) out.warn('say.historyAhead', { after: options.after })
  else out.warn('say.historyGone', { lines: `${after + 1}..${oldest - 1}` })
  throw new Exit(exitCodes.refused)
}

async function setTarget(context: Context, given: string, format: Format, options: Options): Promise<void> {
  const { out, texts } = context
  if (given === '') throw usage(texts.get('say.historyEmptyTarget'))
  const target = given === 'off' ? '' : given
  const request = {
    op: 'history.export',
    target,
    format,
    ca: caOf(context, options.sendCa),
    insecure: options.insecure,
  } as const
  await context.withSession((session) => session.request(request))
  if (target === '') return out.data({}, () => out.say('say.historyOff'))
  const delivery = await context.withAdmin(firstVerdict)
  out.data({ delivery }, () => {})
  if (delivery?.failure === undefined && delivery?.isTaken) return out.say('say.historySent', { target })
  const [{ undelivered }, { findingText }] = await Promise.all([
    import('@tranca/health/internal'),
    import('../findings.ts'),
  ])
  const failure = delivery?.failure ?? { reason: 'ETIMEDOUT', sinceMs: context.io.now() - VERDICT_MS }
  out.warn('say.historyNotSent', {
    why: findingText(undelivered(target, failure, delivery?.waiting ?? 0), texts),
  })
  throw new Exit(exitCodes.refused)
}

/** Waits until the log server has taken its first history lines, or the delivery has failed. */
async function firstVerdict(admin: Admin) {
  const untilMs = performance.now() + VERDICT_MS
  let sentBefore: number | undefined
  for (;;) {
    const { delivery } = await admin.request({ op: 'history.list', limit: 1 })
    if (delivery === undefined) return undefined
    sentBefore ??= delivery.sent
    const isTaken = delivery.waiting === 0 || delivery.sent > sentBefore
    if (isTaken || delivery.failure !== undefined || performance.now() > untilMs)
      return { ...delivery, isTaken }
    await pause(LOOK_MS)
  }
}

function caOf({ texts }: Context, file: string | undefined): string {
  if (file === undefined) return ''
  // Send only the file's certificates to the cluster, never a private key that the file may also have.
  const certificates = readPem(file).match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)
  if (certificates === null) throw usage(texts.get('say.historyNoCertificate', { file }))
  return `${certificates.join('\n')}\n`
}
