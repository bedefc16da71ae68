import { collect } from '@tranca/client/internal'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { complaint } from '../errors.ts'
import { deadline } from './activation.ts'

const DAY_MS = 86_400_000
const HOUR_MS = 3_600_000
const DAYS_MAX = 31

/** Adds `tranca usage`, which shows and sends the usage report that the vendor gets. */
export function addUsage(kit: Kit, program: Command): void {
  const parent = group(kit, program, 'usage', 'help.usage')
  leaf(
    kit,
    parent,
    {
      name: 'preview',
      help: 'help.usage.preview',
      shared: 'nodes',
      examples: ['tranca usage preview', 'tranca usage preview > usage.json', 'tranca usage preview -o json'],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    preview,
  )
  leaf(
    kit,
    parent,
    {
      name: 'send',
      help: 'help.usage.send',
      shared: 'nodes',
      examples: ['tranca usage send', 'tranca usage send --timeout 60s', 'tranca usage send -o json'],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    send,
  )
  leaf(
    kit,
    parent,
    {
      name: 'list',
      help: 'help.usage.list',
      options: [['--days <count>', 'option.usageDays', '7']],
      shared: 'nodes',
      examples: ['tranca usage list', 'tranca usage list --days 31', 'tranca usage list -o json'],
      exits: ['ok', 'usage', 'unreachable'],
    },
    list,
  )
}

async function preview(context: Context): Promise<void> {
  const { file } = await context.ask({ op: 'activation.request', sendUsage: true })
  // Print exactly the bytes that the vendor would get.
  context.out.raw(file)
}

async function send(context: Context): Promise<void> {
  const { out } = context
  const answer = await context.withAdmin((admin) =>
    admin.request({ op: 'activation.refresh', sendUsage: true }, deadline(context)),
  )
  out.data(answer, () => out.say('say.usageSent'))
}

async function list(context: Context, options: { days?: string }): Promise<void> {
  const { out } = context
  const count = Number(options.days ?? 7)
  if (!Number.isInteger(count) || count < 1 || count > DAYS_MAX) {
    throw complaint('notDays', { days: options.days, max: DAYS_MAX })
  }
  const { rows, usageTerms } = await context.withAdmin(async (admin) => {
    const { calendarMs, sentDay = 0, usageTerms } = await admin.request({ op: 'license.validity' })
    const today = Math.floor(calendarMs / DAY_MS)
    const days = Array.from({ length: count }, (_, back) => today - back)
    const pages = days.map(async (day) => {
      const span = { fromMs: day * DAY_MS, toMs: (day + 1) * DAY_MS }
      const found = await collect(
        admin,
        { op: 'license.usage', by: 'product', part: 'counted', ...span },
        'rows',
      )
      const state = day < sentDay ? 'transmitted' : 'pending'
      return found.rows.map((row) => ({
        ...row,
        state,
        day: new Date(span.fromMs).toISOString().slice(0, 10),
      }))
    })
    return { rows: (await Promise.all(pages)).flat(), usageTerms }
  })
  out.data(rows, () =>
    out.table(
      ['day', 'product', 'name', 'unitHours', 'checkouts', 'peak', 'denied', 'state'],
      rows.map(({ day, key, name, unitMs, checkouts, peak, denied, state }) => {
        return [day, key, name, (unitMs / HOUR_MS).toFixed(1), checkouts, peak, denied, out.word(state)]
      }),
    ),
  )
  if (usageTerms === 'required') out.say('say.usageRequired')
  if (usageTerms === 'withheld') out.warn('say.usageWithheld')
}
