import { struct } from '../schema/containers.ts'
import { boolean, name, text } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { scopePart } from './shapes.ts'

/** The request fields that select which sequences, periods or counters are to be removed. */
export const removalFields = {
  name: documented(name, 'A sequence. With `*` at its end: all sequences that begin like this.'),
  before: optional(
    text({ min: 4, max: 10, plain: true }),
    'A year, month or day. Only the counters of periods that end before it go, and the sequences stay.',
  ),
  scope: optional(
    struct({ company: scopePart, branch: scopePart }),
    'Only the counters of these companies and branches go, and the sequences stay. Each may end with `*`. Not with `before`.',
  ),
  isTenant: byDefault(
    boolean,
    false,
    'With `*` as the name: the semaphores and databases of the namespace go too. No other session may be open in it.',
  ),
}
