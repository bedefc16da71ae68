import type { Reader, Requester } from '@tranca/client/internal'

/** Reading needs no session, so a person may take any time for the questions. */
export function readerIn(admin: Reader, namespace: string): Requester {
  return { namespace, request: admin.request.bind(admin) as Requester['request'] }
}
