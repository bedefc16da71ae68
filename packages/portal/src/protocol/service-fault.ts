import { HttpError } from '@tranca/http'
import { loggerOf } from '@tranca/http/log'
import { SigningUnavailable } from '@tranca/vendor/signing'
import type { Service } from '../service.ts'
import { json } from '../store/store.ts'

const ERROR_LENGTH_MAX = 500

/**
 * Runs the work for a cluster's request. If it fails through no fault of the request, the error goes into the log and
 * onto the page Today, until the installation's next successful refresh.
 *
 * @throws HttpError `internal`, which a cluster reports as a fault of the vendor
 */
export async function reportingFaults<T>(
  service: Service,
  { installationId: installation, kind }: { readonly installationId: string; readonly kind: string },
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work()
  } catch (err) {
    if (err instanceof HttpError) throw err
    loggerOf(service.log).error({ err, installation }, `${kind} of ${installation} failed`)
    // An unavailable signing process is no case of this cluster, because the page Today has one notice for it.
    if (err instanceof SigningUnavailable) throw err
    if (kind === 'refresh' || kind === 'activate') await keepFault(service, installation, err)
    throw new HttpError(500, 'internal', "the vendor's service has a fault: its log has the cause")
  }
}

async function keepFault({ store, now }: Service, id: string, error: unknown): Promise<void> {
  const row = await store.db
    .selectFrom('installations')
    .select('refusal')
    .where('id', '=', id)
    .executeTakeFirst()
  const fault = {
    error: (error instanceof Error ? error.message : String(error)).slice(0, ERROR_LENGTH_MAX).toWellFormed(),
    sinceMs: row?.refusal?.fault?.sinceMs ?? now(),
  }
  await store.db
    .updateTable('installations')
    .set({ refusal: json({ atMs: now(), type: 'serviceFault', cluster: '', fault }) })
    .where('id', '=', id)
    .execute()
}
