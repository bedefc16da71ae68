import type { Clock } from '../environment/clock.ts'
import type { Transport } from '../environment/transport.ts'

/**
 * The timeout for connecting to a member's address before a restore. If no connection is accepted in this time, the
 * member is considered stopped.
 */
const dialTimeoutMs = 2_000

/**
 * Returns the addresses, among the given ones, at which a process accepts connections. A restore is allowed only if
 * there are none, because all members must be stopped.
 */
export async function listeningAddresses(
  addresses: Iterable<string>,
  { transport, clock }: { transport: Transport; clock: Clock },
): Promise<string[]> {
  const dials = [...new Set(addresses)].map(async (address) => {
    const isThere = await new Promise<boolean>((resolve) => {
      const stream = transport.dial(address, () => resolve(true))
      stream.onClose = () => resolve(false)
      clock.after(dialTimeoutMs, () => {
        stream.close()
        resolve(false)
      })
    })
    return isThere ? [address] : []
  })
  return (await Promise.all(dials)).flat()
}
