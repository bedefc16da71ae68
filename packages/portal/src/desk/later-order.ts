import { addDays, type Day, dayOf } from '@tranca/license-key'
import { extraUnitsOn } from '@tranca/license-key/internal'
import { FieldError } from '@tranca/license-key/shape'
import { allot, type Order, type OrderProduct, type Plan } from '@tranca/vendor'
import { catalogOf } from '../contracts/catalog.ts'
import { type ContractRow, sharedContract } from '../contracts/shares.ts'
import { invalidField } from '../refusals.ts'
import type { Service } from '../service.ts'

// The service keeps one version of a contract, and its keys begin on the day of their issue. So an order for a later day
// applies at once, and must take nothing away.

/**
 * @returns the order's first day, if that is after today
 * @throws HttpError `invalid`, if the customer would lose something before that day
 */
export async function checkLaterOrder(
  service: Service,
  order: Order,
  installations: Plan['installations'],
): Promise<{ readonly orderedFrom?: Day }> {
  const today = dayOf(service.now(), order.utcOffsetMinutes)
  const { validFrom = today, contractId = order.installationId } = order
  if (validFrom <= today) return {}
  const { db } = service.store
  const contract = await db
    .selectFrom('contracts')
    .selectAll()
    .where('id', '=', contractId)
    .executeTakeFirst()
  if (contract === undefined) return { orderedFrom: validFrom }
  const features = contract.terms.features ?? (await catalogOf(db)).features.map(({ id }) => id)
  const [loss] = [
    ...contract.products
      .filter((now) =>
        isReduced(
          now,
          order.products.find(({ id }) => id === now.id),
          today,
          validFrom,
        ),
      )
      .map(({ id }) => `reduce product ${id}`),
    ...features.filter((id) => order.features?.includes(id) === false).map((id) => `remove feature ${id}`),
    ...(await reducedShares(service, contract, installations)),
  ]
  if (loss === undefined) return { orderedFrom: validFrom }
  const expected =
    `${today} (today) or earlier: the service applies an order at once, and this one would ${loss} before its day. ` +
    `Send it on ${validFrom}, and renew today's key if it ends before that day. To apply it now, remove validFrom`
  throw invalidField(new FieldError('order.validFrom', validFrom, expected))
}

/** Returns true if the order would reduce a product's units on any day between today and the order's start. */
function isReduced(
  now: OrderProduct,
  ordered: OrderProduct | undefined,
  today: Day,
  validFrom: Day,
): boolean {
  if (ordered === undefined) return true
  const changes = [now, ordered]
    .flatMap(({ extraUnits = [] }) => extraUnits)
    .flatMap((extra) => [extra.validFrom, addDays(extra.validUntil, 1)])
    .filter((day) => today < day && day < validFrom)
  const amountsOf = ({
    quantity = 0,
    overdraft = 0,
    limitPerHost,
    capacity,
    extraUnits = [],
  }: OrderProduct): number[] => [
    ...[today, ...changes].map((day) => quantity + extraUnitsOn(extraUnits, day)),
    quantity + overdraft,
    limitPerHost ?? Number.POSITIVE_INFINITY,
    ...Object.keys(now.capacity ?? {}).map((name) => capacity?.[name] ?? 0),
  ]
  const before = amountsOf(now)
  return amountsOf(ordered).some((amount, at) => amount < before[at]!)
}

async function reducedShares(
  service: Service,
  contract: ContractRow,
  installations: Plan['installations'],
): Promise<readonly string[]> {
  const shared = await sharedContract(service.store.db, contract, service.now())
  return shared.products.flatMap((product) =>
    allot(shared, product).flatMap(({ share }, at) => {
      const planned = installations.find((one) => one.installationId === shared.installations[at]!.id)
      if (planned === undefined) return []
      const { production = 0, development = 0 } = planned.products.find(({ id }) => id === product.id) ?? {}
      const isLess = production < share.production || development < share.development
      return isLess ? [`reduce the share of ${planned.installationId} in product ${product.id}`] : []
    }),
  )
}
