import { collect, pagesOf, type Reader } from './lists.ts'

/** The namespace of a command or an HTTP script that names none. */
export const DEFAULT_NAMESPACE = 'production'
/** The client name of the sessions that the gateway opens for HTTP scripts. */
export const SCRIPT_CLIENT = 'http'
/** The beginning of the client name of the command line. The host's name follows. */
export const COMMAND_CLIENT = 'tranca@'

const NAMED_MAX = 5

/**
 * Returns namespaces that have counters, if no program uses the default namespace. A script that names no namespace
 * has then probably forgotten one of these, and would lock or count apart from the ERP. Only the namespaces that the
 * caller may see are considered.
 *
 * @param isIgnored returns true for a namespace that belongs to no ERP, such as that of a drill
 */
export async function namespacesInsteadOfDefault(
  reader: Reader,
  isIgnored: (namespace: string) => boolean,
): Promise<string[]> {
  const { rows: namespaces } = await collect(reader, { op: 'namespace.list' }, 'namespaces')
  const hasCounters = async (namespace: string): Promise<boolean> =>
    (await reader.request({ op: 'sequence.list', namespace, prefix: '', limit: 1 })).sequences.length > 0
  const isListed = namespaces.includes(DEFAULT_NAMESPACE)
  if (isListed && (await hasCounters(DEFAULT_NAMESPACE))) return []
  const found: string[] = []
  for (const namespace of namespaces.filter((one) => one !== DEFAULT_NAMESPACE && !isIgnored(one)))
    if (found.length < NAMED_MAX && (await hasCounters(namespace))) found.push(namespace)
  return found.length > 0 && isListed && !(await hasOnlyScripts(reader)) ? [] : found
}

/**
 * Returns true if the default namespace has sessions, and all are those of commands and HTTP scripts. A command such as
 * `tranca user add` opens its session there, whatever namespace the ERP uses.
 */
async function hasOnlyScripts(reader: Reader): Promise<boolean> {
  let hasSession = false
  for await (const { sessions } of pagesOf(reader, { op: 'session.list' })) {
    const own = sessions.filter(({ namespace }) => namespace === DEFAULT_NAMESPACE)
    if (own.some(({ client }) => client !== SCRIPT_CLIENT && !client.startsWith(COMMAND_CLIENT))) return false
    hasSession ||= own.length > 0
  }
  return hasSession
}
