// What all drills share: options, help, seed, needs, folder, report and exit code.

import { randomInt } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError, wholeNumber } from '@tranca/tool'
import { formatError } from '@tranca/tool/internal'
import {
  checkChoice,
  listOf,
  type Options,
  optionsHelp,
  readOptions,
  type Values,
  wrapped,
} from './drill-options.ts'
import { buildRelease } from './earlier-build.ts'
import { DrillError } from './errors.ts'
import { exitCodes } from './exit-codes.ts'
import { limits } from './limits.ts'
import { whyNoNetwork } from './network/ability.ts'
import { rerunInOwnNetwork } from './network/own-network.ts'
import { PeerError } from './peers/errors.ts'
import { installPackages } from './peers/install.ts'

/** One promise of the product, and what broke it. */
export interface Check {
  readonly promise: string
  readonly violations: readonly string[]
}

export interface Surroundings {
  /** The folder .tranca, for what takes long to make and is the same in each run. */
  readonly home: string
  readonly signal: AbortSignal
  readonly say: (line: string) => void
}

export interface DrillContext extends Surroundings {
  /** A new folder. It stays only if the drill fails. */
  readonly directory: string
  /** Runs this at the end of the drill, before everything that was deferred earlier. */
  readonly defer: (close: () => unknown) => void
}

export interface Drill<O extends Options = Options> {
  readonly name: string
  /** One line for the list of drills. */
  readonly summary: string
  /** The paragraph of its help. */
  readonly about: string
  /**
   * Groups of scripts/system-packages.sh, and `root`. With `network`, the drill runs in a network namespace of its own, or
   * not at all. A drill that uses private addresses must need it.
   */
  readonly needs: readonly string[]
  /** Commits of releases that are built before the drill enters its network. */
  readonly releases?: readonly string[]
  /** Further needs that follow from the options. */
  moreNeeds?(values: Values<O>): readonly string[]
  /** The words that it takes beside options, each with its help. */
  readonly names?: { readonly label: string; readonly choices: Readonly<Record<string, string>> }
  readonly options: O
  /** It takes `--seed`. */
  readonly isSeeded?: boolean
  run(values: Values<O>, context: DrillContext & { names: readonly string[]; seed: number }): Promise<Check[]>
}

export const defineDrill = <const O extends Options>(drill: Drill<O>): Drill => drill as unknown as Drill

const seedOption = {
  about: 'seed of the random choices (default: TRANCA_SEED, or a new one)',
  range: [0, 2 ** 32 - 1],
} as const

export function defaultSeed(): number {
  return wholeNumber('TRANCA_SEED', process.env.TRANCA_SEED, ...seedOption.range) ?? randomInt(2 ** 31)
}

/** Runs a drill with the arguments after its name, and returns the exit code. */
export async function runDrill(drill: Drill, args: readonly string[], given: Surroundings): Promise<number> {
  const { home, signal, say } = given
  const options = {
    ...drill.options,
    ...(drill.isSeeded && { seed: seedOption }),
    help: { about: 'this help' },
  }
  const read = readOptions<Options>(args, options, drill.names !== undefined)
  const { names } = read
  const { help, ...values } = read.values
  if (help) {
    say(helpOf(drill, options))
    return exitCodes.ok
  }
  for (const name of names) checkChoice(drill.names!.label, name, Object.keys(drill.names!.choices))
  const seed = typeof values.seed === 'number' ? values.seed : defaultSeed()
  const codeOfRerun = await provide(drill, [...drill.needs, ...(drill.moreNeeds?.(values) ?? [])], signal)
  if (codeOfRerun !== undefined) return codeOfRerun
  say(`${drill.name}: ${drill.summary}${drill.isSeeded ? ` (seed ${seed})` : ''}`)
  mkdirSync(home, { recursive: true })
  const directory = mkdtempSync(join(home, `drill-${drill.name}-`))
  let keepsLogs = true
  try {
    const checks = await withCleanup((defer) =>
      drill.run(values, { ...given, directory, defer, names, seed }),
    )
    if (checks.length === 0) throw new Error('the drill has checked nothing')
    for (const line of ['', ...checks.flatMap(linesOf)]) say(line)
    keepsLogs = checks.some(({ violations }) => violations.length > 0)
    return keepsLogs ? exitCodes.broken : exitCodes.ok
  } catch (error) {
    keepsLogs = !signal.aborted && exitCodeOf(error) === exitCodes.failed
    throw error
  } finally {
    if (keepsLogs) say(`failed: ${drill.name}; the logs are in ${directory}`)
    else rmSync(directory, { recursive: true, force: true })
  }
}

/** Runs everything that `work` defers, the last one first. A failure of one does not keep the others from running. */
export async function withCleanup<T>(work: (defer: DrillContext['defer']) => Promise<T>): Promise<T> {
  const closers: (() => unknown)[] = []
  try {
    return await work((close) => closers.unshift(close))
  } finally {
    for (const close of closers) {
      await Promise.resolve()
        .then(close)
        .catch((error) => process.stderr.write(`${formatError(error, 'cleanup')}\n`))
    }
  }
}

export function exitCodeOf(error: unknown): number {
  if (error instanceof UsageError) return exitCodes.usage
  return error instanceof DrillError && error.code === 'CANNOT' ? exitCodes.cannot : exitCodes.failed
}

/** Installs the missing packages of groups of scripts/system-packages.sh. @throws DrillError `CANNOT` */
export async function needPackages(groups: readonly string[], signal: AbortSignal): Promise<void> {
  try {
    if (groups.length > 0) await installPackages(groups, signal)
  } catch (error) {
    if (signal.aborted || !(error instanceof PeerError)) throw error
    throw new DrillError('CANNOT', error.message, { cause: error })
  }
}

/** @returns the exit code, if the drill has run as another process in a network namespace of its own */
async function provide(
  { releases = [] }: Drill,
  needs: readonly string[],
  signal: AbortSignal,
): Promise<number | undefined> {
  const needsRoot = needs.includes('root') || needs.includes('network')
  if (needsRoot && (process.platform !== 'linux' || process.getuid?.() !== 0))
    throw new DrillError('CANNOT', 'this drill needs root on Linux')
  // Nothing can be fetched from inside the namespace.
  await needPackages(
    needs.filter((need) => need !== 'root'),
    signal,
  )
  for (const commit of releases) await buildRelease(commit)
  if (!needs.includes('network')) return undefined
  const code = await rerunInOwnNetwork(signal)
  const reason = code === undefined ? await whyNoNetwork() : undefined
  if (reason !== undefined) throw new DrillError('CANNOT', reason)
  return code
}

function linesOf({ promise, violations }: Check): string[] {
  const shown = violations.slice(0, limits.messagesShown)
  if (shown.length < violations.length) shown.push(`... ${violations.length} in all`)
  return [
    `${shown.length === 0 ? 'ok    ' : 'BROKEN'}  ${promise}`,
    ...shown.map((text) => `          ${text}`),
  ]
}

function helpOf({ name, about, needs, names }: Drill, options: Options): string {
  const parts = [
    `Usage: npm run drill -- ${name} ${names ? `[${names.label}...] ` : ''}[options]`,
    wrapped(about),
    needs.length > 0 &&
      wrapped(`Needs: ${needs.join(', ')}. Missing Debian packages are installed (as root).`),
    names && `${names.label} (default: all):\n${listOf(Object.entries(names.choices))}`,
    `Options:\n${optionsHelp(options)}`,
    wrapped(`Exit codes: 0 all promises held, 1 one was broken, 2 wrong arguments, 6 the drill failed before its end,
      69 not possible on this machine or for this user, 130 interrupted.`),
  ]
  return parts.filter(Boolean).join('\n\n')
}
