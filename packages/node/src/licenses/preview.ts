import type { Ledger, Result } from '@tranca/ledger'
import type { LicenseChange } from '@tranca/ledger/internal'
import { diffKeys, type KeyBody, type LicenseKey } from '@tranca/license-key'
import { expect, expecting } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { KeyInstallCommand } from './key-desk.ts'
import type { PreviewQueue } from './preview-queue.ts'

export interface PreviewSources {
  readonly ledger: Ledger
  readonly queue: PreviewQueue
  readonly wallMs: number
}

/** The answer that the installation of a key would get now, and whom it would shut out. */
export async function previewKey(
  { ledger, queue, wallMs }: PreviewSources,
  command: KeyInstallCommand,
): Promise<Result> {
  const run = ledger.preview(command, { wallMs })
  if (!run.ok) return run
  const value = { ...run.answer, reducedBelowUse: belowUse(ledger, JSON.parse(command.body) as KeyBody) }
  // The previews of others must not keep an administrator from installing a key.
  const preview = queue.isFull ? run.result() : await queue.finish(run)
  return { ok: true, value: { ...value, preview } }
}

/** Whom new rules, or another share of a site, would shut out. */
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
  const run = ledger.preview(change, { wallMs })
  return run.ok ? { ok: true, value: await queue.finish(run) } : run
}

function belowUse(ledger: Ledger, to: KeyBody): readonly object[] {
  if (to.kind !== 'license') return []
  const { body } = ledger.licenseKey()
  const from = body === '' ? undefined : (JSON.parse(body) as LicenseKey)
  const listed = ledger.query({ op: 'license.list' })
  if (!listed.ok) throw new Error(`a read of the ledger was refused: ${listed.cause}`)
  const usage = listed.value.products.filter(({ nature }) => nature !== 'enabling')
  return diffKeys(from, to, usage).reducedBelowUse.map(({ product, installation, used, inForce: total }) => {
    return { product, installation, used, total }
  })
}
