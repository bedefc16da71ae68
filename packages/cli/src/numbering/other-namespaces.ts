import { RefusedError, TrancaError } from '@tranca/client'
import { namespacesInsteadOfDefault, type Reader } from '@tranca/client/internal'
import { isDrillNamespace } from '@tranca/messages/internal'
import { findSequence, listNamespaces } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import type { Context } from '../context.ts'
import { CliError } from '../errors.ts'

// The most namespaces that are searched for a hint when a user has forgotten `-n`.

const SEARCHED_MAX = 100
const NAMED_MAX = 5

/** Adds to an error about an unknown sequence the other namespaces that have it. Other errors stay unchanged. */
export async function withOtherNamespaces(context: Context, error: unknown): Promise<unknown> {
  if (!(error instanceof RefusedError) || error.code !== 'unknownSequence') return error
  const { name } = error.detail
  if (typeof name !== 'string') return error
  const elsewhere = await otherNamespacesWith(
    context,
    async (reader, one) => (await findSequence(reader, one, name)) !== undefined,
  )
  if (elsewhere.length === 0) return error
  const detail = { name, here: context.namespace, elsewhere: elsewhere.join(', '), namespace: elsewhere[0] }
  return new CliError(error.code, error.message, detail)
}

/**
 * Throws if no namespace is named and only others than the default are in use.
 * A command would otherwise lock or count where the ERP does not.
 */
export async function refuseUnnamedNamespace(context: Context, signal?: AbortSignal): Promise<void> {
  if (context.isNamespaceChosen) return
  const elsewhere = await context.withAdmin((admin) =>
    namespacesInsteadOfDefault(
      { request: (request) => admin.request(request, { signal }) },
      isDrillNamespace,
    ),
  )
  if (elsewhere.length === 0) return
  const detail = { here: context.namespace, elsewhere: elsewhere.join(', '), namespace: elsewhere[0] }
  throw new CliError('NAMESPACE_NOT_NAMED', `name the namespace: ${detail.elsewhere}`, detail)
}

/** Returns the other namespaces that have this database, or that have any database if none is given. */
export function namespacesWithDatabase(context: Context, database?: number): Promise<string[]> {
  const asked = { op: 'sequence.databases', limit: 1, ...(database !== undefined && { database }) } as const
  return otherNamespacesWith(
    context,
    async (reader, namespace) => (await reader.request({ ...asked, namespace })).databases.length > 0,
  )
}

/** Returns a few other namespaces for which `has` is true. They are only a hint, so a failed search is ignored. */
export async function otherNamespacesWith(
  context: Context,
  has: (reader: Reader, namespace: string) => Promise<boolean>,
): Promise<string[]> {
  const found: string[] = []
  try {
    await context.withAdmin(async (admin) => {
      const others = (await listNamespaces(admin, context.namespace)).filter(
        (one) => one !== context.namespace,
      )
      for (const namespace of others.slice(0, SEARCHED_MAX))
        if (found.length < NAMED_MAX && (await has(admin, namespace))) found.push(printable(namespace))
    })
  } catch (error) {
    if (!(error instanceof TrancaError || error instanceof CliError)) throw error
  }
  return found
}
