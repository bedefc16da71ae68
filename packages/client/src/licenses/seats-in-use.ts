import { collect } from '../admin/lists.ts'
import { CALL, checkOptions, SEATS } from '../known-options.ts'
import type { ResultOf } from '../operations.ts'
import type { CallOptions } from '../session/caller.ts'
import type { ConnectorCaller } from '../session/connector-caller.ts'

/** A seat that a user has now. `sinceMs` and `endsMs` are times of the leader's clock, in milliseconds since 1970. */
export type SeatInUse = ResultOf<'seat.list'>['seats'][number]

export interface SeatsOptions extends CallOptions {
  /** Lists only the seats of this product. Default: all products. */
  readonly product?: number | undefined
}

export async function seatsInUse(
  caller: ConnectorCaller,
  options: SeatsOptions,
): Promise<readonly SeatInUse[]> {
  checkOptions('seat.list', options, SEATS)
  const { product, ...call } = options
  return caller.withSession('seat.list', call, async (session, rest) => {
    const request = {
      op: 'seat.list',
      session: session.id,
      ...(product !== undefined && { product }),
    } as const
    return (await session.within(collect(session, request, 'seats'), request.op, rest)).rows
  })
}

export async function freeUnits(
  caller: ConnectorCaller,
  product: number,
  options: CallOptions,
): Promise<number> {
  checkOptions('seat.free', options, CALL)
  const { units = Number.POSITIVE_INFINITY } = await caller.withSession(
    'seat.free',
    options,
    (session, rest) => session.request({ op: 'seat.free', session: session.id, product }, rest),
  )
  return units
}
