import type { Reader, Requester } from '@tranca/client/internal'

/** Returns a reader for one namespace that uses no session, so nothing expires while a person answers questions. */
export function readerIn(admin: Reader, namespace: string): Requester {
  return { namespace, request: admin.request.bind(admin) as Requester['request'] }
}
