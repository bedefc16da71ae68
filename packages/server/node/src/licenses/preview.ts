import type { Ledger, Result } from '@tranca/ledger'
import type { LicenseChange } from '@tranca/ledger/internal'
import { diffKeys, type KeyBody, type LicenseKey } from '@tranca/license-key'
import { expect, expecting } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { KeyInstallCommand } from './check-key-file.ts'
import type { PreviewQueue } from './preview-queue.ts'

export interface PreviewSources {
  readonly ledger: Ledger
  readonly queue: PreviewQueue
  readonly wallMs: number
}

/**
 * Simulates the installation of a license key. Returns the response that a real installation would get now, and the
 * users who would be refused a license as a result.
 */
export async function previewKey(
  { ledger, queue, wallMs }: PreviewSources,
  command: KeyInstallCommand,
): Promise<Result> {
  const run = ledger.licenses.preview(command, { wallMs })
  if (!run.ok) return run
  const value = { ...run.answer, reducedBelowUse: belowUse(ledger, JSON.parse(command.body) as KeyBody) }
  // If the queue of previews (simulations of a license change) is full, do not run this preview, and report it as
  // incomplete. The previews of other users must not prevent an administrator from installing a license key.
  const preview = queue.isFull ? run.result() : await queue.finish(run)
  return { ok: true, value: { ...value, preview } }
}

/**
 * Simulates new license rules, or a new share of license units for a site (a branch's cluster). Returns the users who
 * would be refused a license as a result.
 */
export async function previewChange(
  { ledger, queue, wallMs }: PreviewSources,
  { rules, share }: RequestOf<'license.preview'>,
): Promise<Result> {
  if ((rules === undefined) === (share === undefined)) {
    const expected = expecting(expect('either', { one: 'rules', other: 'share' }))
    return {
      ok: false,
      cause: 'invalid',
      detail: { field: 'rules', value: rules ? 'rules, share' : '', ...expected },
    }
  }
  const change: LicenseChange = rules ? { op: 'license.rules', rules } : { op: 'site.delegate', ...share! }
  const run = ledger.licenses.preview(change, { wallMs })
  return run.ok ? { ok: true, value: await queue.finish(run) } : run
}

function belowUse(ledger: Ledger, to: KeyBody): readonly object[] {
  if (to.kind !== 'license') return []
  const { body } = ledger.licenses.licenseKey()
  const from = body === '' ? undefined : (JSON.parse(body) as LicenseKey)
  const listed = ledger.query({ op: 'license.list' })
  if (!listed.ok) throw new Error(`a read of the ledger was refused: ${listed.cause}`)
  const usage = listed.value.products.filter(({ nature }) => nature !== 'enabling')
  return diffKeys(from, to, usage).reducedBelowUse.map(({ product, installation, used, inForce: total }) => {
    return { product, installation, used, total }
  })
}
