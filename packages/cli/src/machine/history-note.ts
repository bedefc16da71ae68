import { join } from 'node:path'
import { openAdmin, type RequestOf, TrancaError } from '@tranca/client'
import type { Context } from '../context.ts'
import { installedConnection } from '../installed.ts'
import { networkOptions } from '../network-options.ts'

const DEADLINE_MS = 5_000

/**
 * Adds a line to the cluster's history about a change of this member's files.
 * That change is already made, so a failure is only a warning.
 */
export async function noteInHistory(
  { client, out }: Context,
  folder: string,
  note: Pick<RequestOf<'history.note'>, 'kind' | 'name' | 'value'>,
): Promise<void> {
  const connection = installedConnection({ TRANCA_CONNECTION: join(folder, 'connection.json') })
  if (connection === undefined) return
  const admin = openAdmin(connection.addresses, { ...networkOptions(connection.tls ?? {}, {}), client })
  try {
    await admin.request({ op: 'history.note', ...note }, { deadlineMs: DEADLINE_MS })
  } catch (error) {
    if (!(error instanceof TrancaError)) throw error
    out.warn('say.historyNotNoted', { reason: error.code })
  } finally {
    await admin.close()
  }
}
