import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { counterMeant, counterText } from './sequence-counter.ts'
import { type ScopeOptions, scopeOf, scopeOptions } from './sequence-options.ts'
import { needReason } from './sequence-set.ts'

/** Adds `sequence undo`, which moves a counter back after a client has moved it too far. */
export function addJumps(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'undo',
      help: 'help.sequence.undo',
      args: [['<name>', 'argument.sequence']],
      options: [['--reason <text>', 'option.reason'], ...scopeOptions],
      shared: 'namespace',
      examples: [
        "tranca sequence undo invoices --reason 'a test record had the number 999999'",
        "tranca sequence undo nf --company 01 --branch 0101 --reason 'wrong branch'",
        "tranca sequence undo invoices --reason 'wrong value' -n homologation",
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    async (context, options: ScopeOptions & { readonly reason?: string }, name: string) => {
      const { out, owner, timeoutMs: deadlineMs } = context
      const reason = needReason(options.reason)
      const scope = await counterMeant(context, options, name, 'issued')
      const counter = counterText(context, name, scope)
      const { last } = await context.withSession((session) =>
        session.request(
          { op: 'sequence.undo', owner, name, scope: scopeOf(options), reason },
          { deadlineMs },
        ),
      )
      out.data({ name, scope, last }, () => {
        if (last === undefined) out.say('say.undoneNew', { counter })
        else out.say('say.undone', { counter, last })
      })
    },
  )
}
