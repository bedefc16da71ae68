import { wholeNumber } from '@tranca/tool'
import * as fc from 'fast-check'
import { programs } from './generate.ts'
import { nestedPrograms, type Pace } from './nested/generate.ts'
import type { NestedProgram } from './nested/program.ts'
import { ProgramFailure } from './play.ts'
import type { Program } from './program.ts'

export const programsMax = 1_000_000

export interface SearchOptions {
  readonly seed: number
  /** So many programs. */
  readonly runs: number
  /** Shrinking stops after this time, with the smallest failure so far. Default: one minute. */
  readonly shrinkMs?: number
}

/**
 * Plays generated programs until one fails, and shrinks that one.
 *
 * @param playOne plays a program on a stage that no earlier failure has spoiled
 * @returns the seed and the smallest program that fails, for people; undefined if none has failed
 */
export function searchPrograms(
  playOne: (program: Program, isShrinking: boolean) => Promise<void>,
  options: SearchOptions,
): Promise<string | undefined> {
  return search(programs, playOne, options)
}

/** Searches like {@link searchPrograms}, but among programs of nested blocks. */
export function searchNested(
  playOne: (program: NestedProgram, isShrinking: boolean) => Promise<void>,
  options: SearchOptions & { readonly pace: Pace },
): Promise<string | undefined> {
  return search(nestedPrograms(options.pace), playOne, options)
}

async function search<P>(
  generated: fc.Arbitrary<P>,
  playOne: (program: P, isShrinking: boolean) => Promise<void>,
  { seed, runs, shrinkMs = 60_000 }: SearchOptions,
): Promise<string | undefined> {
  let failedMs: number | undefined
  const property = fc.property(generated, async (program) => {
    if (failedMs !== undefined && performance.now() - failedMs > shrinkMs) return
    try {
      await playOne(program, failedMs !== undefined)
    } catch (error) {
      failedMs ??= performance.now()
      throw error
    }
  })
  let report: string | undefined
  const onAllRunsComplete = ({ failed, numRuns, errorInstance }: fc.RunDetails<[P]>): void => {
    if (!failed) return
    const text =
      errorInstance instanceof ProgramFailure ? errorInstance.message : (errorInstance as Error).stack
    report = `program ${numRuns} of seed ${seed} fails. Shrunk:\n${text}`
  }
  // The default plugins would throw at a failure.
  await fc.assert(property, {
    seed,
    numRuns: runs,
    noDefaultPlugins: true,
    plugins: [fc.unbiased(), () => ({ onAllRunsComplete })],
  })
  return report
}

/** How many programs a test plays: `TRANCA_PROGRAMS`, or its usual number. */
export function programCount(usual: number, given = process.env.TRANCA_PROGRAMS): number {
  return given ? wholeNumber('TRANCA_PROGRAMS', given, 1, programsMax) : usual
}
