import { ClosedError } from '../errors.ts'
import type { Ending } from '../holding/ending.ts'

// Declare `Symbol.asyncDispose`, so that this package's type declarations also compile in a project whose `lib` lacks
// esnext.disposable. Node has the symbol at run time.
declare global {
  interface SymbolConstructor {
    readonly asyncDispose: unique symbol
  }
}

/**
 * Releases a resource at the end of an `await using` block, and throws if the resource was lost during the block. Two
 * errors are ignored: the error of a release that the block itself had already requested, and ClosedError, because
 * closing the client releases everything.
 */
export async function releaseAtEnd(release: () => Promise<unknown>, ending?: Ending<unknown>): Promise<void> {
  const wasReleased = ending?.isSent === true
  try {
    await release()
  } catch (error) {
    if (!wasReleased && !(error instanceof ClosedError)) throw error
  }
}
