import { writeFileSync } from 'node:fs'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { countOf } from '../numbering/missing.ts'
import { counterMeant, counterText } from './sequence-counter.ts'
import { type ScopeOptions, scopeOf, scopeOptions } from './sequence-options.ts'

/** Adds `sequence report`. An auditor can verify its report with `tranca audit DIRECTORY --report FILE`. */
export function addReport(kit: Kit, sequence: Command): void {
  leaf(
    kit,
    sequence,
    {
      name: 'report',
      help: 'help.sequence.report',
      args: [['<name>', 'argument.sequence']],
      options: [['--out <file>', 'option.reportFile'], ...scopeOptions],
      shared: 'namespace',
      examples: [
        'tranca sequence report nf --company 01 --branch 0101 --out nf-0101.json',
        'tranca sequence report nf --company 01 --branch 0101 --period 2026 > nf-2026.json',
        'tranca audit /var/lib/tranca/data --report nf-0101.json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    async (context, options: ScopeOptions & { readonly out?: string }, name: string) => {
      const { out, owner, timeoutMs: deadlineMs } = context
      const scope = await counterMeant(context, options, name, 'issued')
      const { report, digest } = await context.withSession((session) =>
        session.request({ op: 'sequence.attest', owner, name, scope: scopeOf(options) }, { deadlineMs }),
      )
      // Write the report unchanged in every output format, because the cluster has recorded the digest of these bytes.
      if (options.out === undefined) out.raw(report)
      else writeFileSync(options.out, report)
      const { missing } = JSON.parse(report) as { missing?: { count: number }[] }
      if (missing !== undefined) out.warn('report.missing', { count: countOf(missing) })
      out.say('counter.named', { counter: counterText(context, name, scope) })
      out.say('say.reported', { digest })
    },
  )
}
