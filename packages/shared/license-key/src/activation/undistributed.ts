import { checkProductId, checkProductName } from '../license.ts'
import { QUANTITY_MAX } from '../limits.ts'
import { integer, list, record } from '../shape.ts'

/** Units of one product that the customer has bought, and has not distributed to any installation. */
export interface UndistributedUnits {
  readonly product: number
  readonly name: string
  readonly units: number
}

/** Limit on the products with undistributed units in one answer. */
export const UNDISTRIBUTED_MAX = 100

/**
 * The query parameter with which a cluster asks for the undistributed units. It is not a field of the request, because a
 * service refuses an unknown field, and ignores an unknown parameter.
 */
export const UNDISTRIBUTED_PARAMETER = 'undistributed'

export const checkUndistributed = list(
  record<UndistributedUnits>({
    product: checkProductId,
    name: checkProductName,
    units: integer({ min: 1, max: QUANTITY_MAX }),
  }),
  { max: UNDISTRIBUTED_MAX },
)
