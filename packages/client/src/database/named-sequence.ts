import { RefusedError } from '../errors.ts'
import { CALL, checkOptions, DRAW } from '../known-options.ts'
import { type Reservation, Sequence, type SequenceTerms } from '../numbers/sequence.ts'
import type { Caller, CallOptions } from '../session/caller.ts'

/**
 * The owner (holder) name that the client sends when the program draws a number by sequence name, without naming an
 * owner. The cluster shows this name in its lists of reserved numbers.
 */
const OWNER = 'tranca.numbers'

/**
 * The options for drawing a number by sequence name: those of `owner.sequence`, such as `company` and `spec`, and the
 * general call options.
 */
export interface DrawOptions extends SequenceTerms, CallOptions {}

/** Returns the `Sequence` object to draw a number from. `given` is either that object or the name of the sequence. */
export function sequenceOf(caller: Caller, given: Sequence | string, options: DrawOptions): Sequence {
  if (typeof given !== 'string') {
    checkOptions<CallOptions>('draw', options, CALL)
    return given
  }
  checkOptions('draw', options, DRAW)
  return new (options.spec === undefined ? DefaultSequence : Sequence)(caller, OWNER, given, options)
}

/**
 * A sequence that is used with whatever definition it has, and is created with the default definition if it is missing.
 * Requests normally carry no definition, because the cluster refuses one that differs from the existing definition.
 */
class DefaultSequence extends Sequence {
  readonly #withDefaultSpec: () => Sequence

  constructor(caller: Caller, owner: string, name: string, options: SequenceTerms) {
    super(caller, owner, name, options)
    const terms = { ...options, spec: {} }
    this.#withDefaultSpec = () => new Sequence(caller, owner, name, terms)
  }

  override reserve(...given: Parameters<Sequence['reserve']>): Promise<Reservation> {
    return createIfMissing(
      () => super.reserve(...given),
      () => this.#withDefaultSpec().reserve(...given),
    )
  }

  override reserveUpTo(...given: Parameters<Sequence['reserveUpTo']>): Promise<Reservation[]> {
    return createIfMissing(
      () => super.reserveUpTo(...given),
      () => this.#withDefaultSpec().reserveUpTo(...given),
    )
  }
}

function createIfMissing<T>(fromExisting: () => Promise<T>, fromNew: () => Promise<T>): Promise<T> {
  return fromExisting().catch((error: unknown) => {
    if (!(error instanceof RefusedError && error.code === 'unknownSequence')) throw error
    return fromNew().catch((error: unknown) => {
      if (!(error instanceof RefusedError && error.code === 'definitionDiffers')) throw error
      // Another program has defined the sequence after this client found it missing, so use that program's definition.
      return fromExisting()
    })
  })
}
