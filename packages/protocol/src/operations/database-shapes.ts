import { struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import { optional, told } from '../schema/schema.ts'
import { wallMs } from './shapes.ts'

/** What the application writes into its table `tranca_numbers`, besides the number and the id of the reservation. */
export const numberRow = optional(
  struct({
    counter: told(word, 'Key of the counter: at most 100 characters of `[A-Za-z0-9_./#-]`.'),
    reservedMs: wallMs,
  }),
  'Only of a reservation with `database`: the values for its row in the table `tranca_numbers`.',
)

/** The id of an application's database, as its table `tranca_numbers` has it. */
export const databaseId = count
