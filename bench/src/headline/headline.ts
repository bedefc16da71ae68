import { mkdirSync } from 'node:fs'
import { buildRelease, releases } from '@tranca/testbed/earlier-build'
import { type Machine, thisMachine } from '@tranca/testbed/machine'
import { whyNoNetwork } from '@tranca/testbed/network/ability'
import { installPackages } from '@tranca/testbed/peers/install'
import { UsageError } from '@tranca/tool'
import { failover, rollingRestart } from './failover.ts'
import type { Figure, Part, PartOptions } from './figure.ts'
import { lostMachine } from './lost-machine.ts'
import { BusyError, checkQuiet, otherWork, sampleNow } from './quiet.ts'
import { start } from './start.ts'
import { throughput } from './throughput.ts'

export interface HeadlineResult {
  readonly format: 1
  readonly name: 'tranca-headline'
  readonly startedAt: string
  readonly elapsedSeconds: number
  readonly machine: Machine
  readonly parts: readonly {
    readonly title: string
    readonly figures: readonly Figure[]
    /** The share of one core that other programs used meanwhile. */
    readonly others: number
    /** Why it has no figures. */
    readonly failure?: string
    /** Its only failure is a busy machine. */
    readonly wasBusy?: boolean
  }[]
}

const headlineParts = [lostMachine, failover, rollingRestart, throughput, start]

/** Installs and builds what is missing, which needs the machine's network. @throws BusyError */
export async function prepareHeadline({ home, signal, onEvent }: PartOptions): Promise<void> {
  if (process.platform !== 'linux')
    throw new UsageError(`--headline: this is ${process.platform}, expected Linux`)
  await checkQuiet(signal)
  onEvent('installing and building what is missing')
  mkdirSync(home, { recursive: true })
  await installPackages(['postgres', 'etcd', 'clients', 'system', 'drills', 'keepalived'], signal)
  await buildRelease(releases.last)
}

export async function runHeadline(
  options: PartOptions,
  parts: readonly Part[] = headlineParts,
): Promise<HeadlineResult> {
  const reason = await whyNoNetwork()
  if (reason !== undefined) throw new UsageError(`--headline: ${reason}`)
  const machine = thisMachine()
  const startedAt = new Date()
  const measured: HeadlineResult['parts'][number][] = []
  for (const part of parts) measured.push(await measurePart(part, options))
  const elapsedSeconds = (Date.now() - startedAt.getTime()) / 1_000
  return {
    format: 1,
    name: 'tranca-headline',
    startedAt: startedAt.toISOString(),
    elapsedSeconds,
    machine,
    parts: measured,
  }
}

/** A failure or a busy machine is the result of its part, so the other parts keep their rows. */
export async function measurePart(
  { title, measure }: Part,
  options: PartOptions,
  sample = sampleNow,
): Promise<HeadlineResult['parts'][number]> {
  options.onEvent(title)
  const before = sample()
  try {
    const figures = await measure(options)
    const { others, complaint } = otherWork(before, sample())
    if (complaint !== undefined) throw new BusyError(complaint)
    return { title, figures, others }
  } catch (error) {
    options.signal.throwIfAborted()
    const failure = error instanceof Error ? error.message : String(error)
    options.onEvent(`  FAILED: ${failure}`)
    const { others } = otherWork(before, sample())
    return { title, figures: [], others, failure, wasBusy: error instanceof BusyError }
  }
}
