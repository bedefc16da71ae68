import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import { formatMoment } from '../durations.ts'
import { collectFor } from '../lists.ts'
import { rowLimit, warnOfMore } from '../pages.ts'
import { addSessionEnd } from './force.ts'

export function addSession(kit: Kit, program: Command): void {
  const session = group(kit, program, 'session', 'help.session')
  leaf(
    kit,
    session,
    {
      name: 'list',
      help: 'help.session.list',
      options: [['--limit <count>', 'option.limit', '1000']],
      shared: 'nodes',
      examples: ['tranca session list', 'tranca session list --limit 50', 'tranca session list -o json'],
      exits: ['ok', 'usage', 'unreachable'],
    },
    async (context, options: { limit?: string }) => {
      const { out } = context
      const limit = rowLimit(options.limit)
      const { rows, total } = await context.withAdmin((admin) =>
        collectFor(context)(admin, { op: 'session.list' }, 'sessions', { limit }),
      )
      out.data(rows, () => {
        out.table(
          [
            'session',
            'client',
            'credentials',
            'namespace',
            'installation',
            'grants',
            'locks',
            'codes',
            'permits',
            'reservations',
            'waiting',
            'address',
            'version',
            'opened',
          ],
          rows.map((each) => [
            each.session,
            each.client,
            each.principal,
            each.namespace,
            out.word(each.installation),
            each.grants,
            each.locks,
            each.codes,
            each.permits,
            each.reservations,
            each.waiting,
            each.holdsSeats
              ? out.word('holdsSeats')
              : each.holdsLeases
                ? out.word('holdsLeases')
                : each.address,
            each.software,
            formatMoment(each.openedMs),
          ]),
          { minor: ['client', 'namespace', 'locks', 'grants', 'reservations', 'address', 'installation'] },
        )
      })
      warnOfMore(out, limit, total)
    },
  )
  addSessionEnd(kit, session)
}
