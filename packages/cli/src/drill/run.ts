import { parseAddress } from '@tranca/client/internal'
import type { DrillReport, Verdict } from '@tranca/drill/internal'
import { DrillRefusedError, runDrill } from '@tranca/drill/internal/run'
import { DRILL_NAMESPACE_PREFIX } from '@tranca/messages/internal'
import type { Context } from '../context.ts'
import { formatDuration } from '../durations.ts'
import { CliError, Exit } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { explain } from '../explain.ts'
import { findingText } from '../findings.ts'
import { isThisMachine } from '../machine/host-names.ts'
import { tlsOf } from '../probe-tls.ts'
import { version } from '../version.ts'
import { faultCommand } from './fault-command.ts'
import { LiveLine } from './live-line.ts'
import { checkPageFile, writePage } from './page-file.ts'
import { printReport } from './print.ts'
import { type DrillFlags, type DrillSettings, settingsOf } from './settings.ts'

const exitCodeOf: Readonly<Record<Verdict, number>> = {
  passed: exitCodes.ok,
  failed: exitCodes.refused,
  undecided: exitCodes.undecided,
}

export async function drill(context: Context, flags: DrillFlags): Promise<void> {
  const settings = settingsOf(context, flags)
  if (flags.html !== undefined) checkPageFile(flags.html)
  const report = await reportOf(context, settings).catch((error: unknown) => {
    throw notBegun(context, error)
  })
  context.out.data(report, () => printReport(context, report))
  if (flags.html !== undefined) writePage(context, flags.html, report)
  if (report.verdict !== 'passed') throw new Exit(exitCodeOf[report.verdict])
}

async function reportOf(context: Context, { command, ...settings }: DrillSettings): Promise<DrillReport> {
  const { addresses, io, network, texts, timeoutMs: deadlineMs } = context
  const live = new LiveLine(context, settings.mode)
  const client = `${context.client} drill`
  const interrupt = new AbortController()
  // The first signal stops the load gracefully. A second signal finds no handler, and ends the process.
  const stopListening = io.onSignal(['SIGINT', 'SIGTERM', 'SIGHUP'], () => {
    stopListening()
    interrupt.abort()
    live.say(texts.get('drill.stopping'))
  })
  try {
    return await context.withAdmin((admin) =>
      runDrill({
        ...settings,
        admin,
        connection: { ...network, addresses, client, deadlineMs },
        http: { client, timeoutMs: deadlineMs, tls: network.tls && tlsOf(context), token: network.auth },
        release: version,
        command: command && {
          line: command.line,
          trials: command.trials,
          run: live.hiddenDuring(faultCommand(command.line, command.timeoutMs, io)),
        },
        isOwnAddress: (address) => isThisMachine(parseAddress(address).host),
        signal: interrupt.signal,
        onProgress: (progress) => live.show(progress),
        onRemovalWaits: (namespace, withinMs) =>
          live.say(texts.get('drill.awaitsRemoval', { namespace, duration: formatDuration(withinMs) })),
      }),
    )
  } finally {
    stopListening()
    live.erase()
  }
}

/**
 * Converts a refusal to start the drill into a `DRILL_NOT_BEGUN` error, and returns any other error unchanged.
 * The new error has the exit code `undecided`, because scripts read `refused` as "the cluster has failed the test".
 */
function notBegun({ texts }: Context, error: unknown): unknown {
  if (error instanceof DrillRefusedError) {
    const { hindrance } = error
    const { code, ...values } = hindrance
    const why =
      hindrance.code === 'wouldNotSurvive'
        ? texts.get('drill.refused.wouldNotSurvive', { why: findingText(hindrance.finding, texts) })
        : texts.get(`drill.refused.${code}`, { ...(values as object), pattern: `${DRILL_NAMESPACE_PREFIX}*` })
    return new CliError('DRILL_NOT_BEGUN', error.message, { hindrance: code, why })
  }
  const { code, exitCode, text: why } = explain(error, texts)
  return exitCode === exitCodes.refused
    ? new CliError('DRILL_NOT_BEGUN', why, { hindrance: code, why })
    : error
}
