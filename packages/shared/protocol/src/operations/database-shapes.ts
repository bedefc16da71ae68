import { struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { wallMs } from './shapes.ts'

/**
 * The values that the application inserts into its table `tranca_numbers` for a reserved number, in addition to the
 * number and the reservation id.
 */
export const numberRow = optional(
  struct({
    counter: documented(word, 'Key of the counter: at most 100 characters of `[A-Za-z0-9_./#-]`.'),
    reservedMs: wallMs,
  }),
  'Only of a reservation with `database`: the values for its row in the table `tranca_numbers`.',
)

/** The id of an application's database, as stored in that database's table `tranca_numbers`. */
export const databaseId = count
