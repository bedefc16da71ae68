import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import type { AuditReport } from '@tranca/node'
import type { Command } from 'commander'
import { nodeDirectory, readAtRest } from '../at-rest.ts'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { Exit, failed } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { RECORDS_FORMAT } from '../numbering/records-file.ts'

export function addAudit(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'audit',
      help: 'help.audit',
      args: [['<directory>', 'argument.directory']],
      options: [['--report <file>', 'option.auditReport']],
      shared: 'output',
      examples: [
        'tranca audit .tranca/dev/n1',
        'tranca audit /var/lib/tranca/data -o json',
        'tranca audit /var/lib/tranca/data --report nf-2026.json',
        'tranca verify data/n2 && tranca audit data/n2 && echo fine',
      ],
      exits: ['ok', 'refused', 'usage', 'damaged'],
    },
    async (context, options: { readonly report?: string }, given: string) => {
      const directory = nodeDirectory(given)
      // The member's code is imported only here, so that other commands start faster.
      const { auditDirectory } = await import('@tranca/node')
      const file = options.report === undefined ? undefined : await readReport(options.report)
      const report = await readAtRest(directory, () => auditDirectory(directory, file?.digest))
      const { attested, oldestAttestedMs = 0 } = report
      const isTooOld = file !== undefined && attested === undefined && file.attestedByMs < oldestAttestedMs
      context.out.data({ directory, ...report, ...(isTooOld && { isTooOld }) }, () => {
        show(context, directory, report)
        if (isTooOld)
          context.out.warn('say.reportTooOld', { file: options.report, at: formatMoment(oldestAttestedMs) })
        else if (file !== undefined) showAttested(context, options.report!, report)
      })
      if (file !== undefined && attested === undefined) throw new Exit(exitCodes.refused)
      if (!report.ok) throw new Exit(exitCodes.refused)
    },
  )
}

/** The time allowed for writing a removal's records. The cluster gets their digest only when they are complete. */
const RECORDS_WRITTEN_MS = 86_400_000

/**
 * Returns the SHA-256 of a report file, and the time by which the cluster must have recorded that digest.
 * The time comes from the date in the file, and is NaN if there is none.
 */
async function readReport(file: string): Promise<{ digest: string; attestedByMs: number }> {
  const hash = createHash('sha256')
  let head: string | undefined
  try {
    for await (const chunk of createReadStream(file) as AsyncIterable<Buffer>) {
      head ??= chunk.toString()
      hash.update(chunk)
    }
  } catch (error) {
    throw failed(`--report ${file}`, error)
  }
  const atMs = Date.parse(/"at": ?"([^"]+)"/.exec(head ?? '')?.[1] ?? '')
  const isRecords = head?.startsWith(`{"report":"${RECORDS_FORMAT}"`) === true
  return { digest: hash.digest('hex'), attestedByMs: atMs + (isRecords ? RECORDS_WRITTEN_MS : 0) }
}

function showAttested({ out }: Context, file: string, { attested }: AuditReport): void {
  if (attested === undefined) {
    out.warn('say.notAttested', { file })
    return
  }
  const { name, by, wallMs, isRemoval } = attested
  out.say(isRemoval ? 'remove.attested' : 'say.attested', { file, name, by, at: formatMoment(wallMs) })
}

function show({ out, texts }: Context, directory: string, report: AuditReport): void {
  const { clusterId, nodeId, checkpoint, commit, entries, commands, products, uncommitted, units } = report
  const { index, rows } = checkpoint
  const from = { cluster: clusterId, node: nodeId, index, rows, from: index + 1, commit }
  out.line(texts.get(commit > index ? 'say.auditFrom' : 'say.auditNothingAfter', from))
  if (report.converted > 0) out.line(texts.get('say.auditConverted', { count: report.converted }))
  out.line(texts.get('say.auditDid', { entries, commands, products }))
  if (uncommitted > 0) out.line(texts.get('say.auditUncommitted', { count: uncommitted }))
  const used = units.filter(({ most }) => most > 0)
  if (used.length > 0) {
    out.line('')
    out.table(
      ['product', 'name', 'installation', 'inForce', 'used', 'most', 'atEntry'],
      used.map((each) => [
        each.product,
        each.name,
        out.word(each.installation),
        each.inForce ?? undefined,
        each.units,
        each.most,
        each.mostIndex,
      ]),
    )
  }
  if (!report.clean) out.say('say.auditUnclean')
  const { violation } = report
  if (violation === undefined) {
    out.say('say.auditFine', { directory })
    return
  }
  const { text, excess, operations } = violation
  const place = { directory, index: violation.index }
  if (excess !== undefined) {
    const { product, name, installation, inForce } = excess
    const values = { product, name, installation: out.word(installation), units: excess.units, inForce }
    out.say('say.auditUnits', { ...place, ...values })
  } else if (violation.kind === 'unreadable') out.say('say.auditUnreadable', { ...place, text })
  else out.say('say.auditInvariant', { ...place, text })
  if (operations.length > 0) out.say('say.auditOperations', { operations: operations.join(', ') })
}
