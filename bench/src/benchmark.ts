import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rerunInOwnNetwork } from '@tranca/testbed/network/own-network'
import { checkWritable, UsageError } from '@tranca/tool'
import { formatError } from '@tranca/tool/internal'
import { adversityLines } from './adversity/print.ts'
import { runAdversity } from './adversity/run.ts'
import { billingLines, runBilling } from './billing/billing.ts'
import { guideLines } from './guide/print.ts'
import { runGuide } from './guide/run.ts'
import { besideRelease } from './headline/beside-release.ts'
import { prepareHeadline, runHeadline } from './headline/headline.ts'
import { headlineLines, headlinePage, headlinePlot } from './headline/print.ts'
import { BusyError } from './headline/quiet.ts'
import { helpText, parseArguments } from './measure/arguments.ts'
import { resultLines } from './measure/print.ts'
import { runBench } from './measure/run.ts'
import { adversityPage } from './page/adversity.ts'
import { htmlPage } from './page/page.ts'
import { previewTable, runPreview } from './preview/preview.ts'
import { tenantLines } from './tenants/print.ts'
import { runTenants } from './tenants/run.ts'

const home = fileURLToPath(new URL('../../..', import.meta.url))

const exitCodes = { ok: 0, rowFailed: 1, usage: 2, failed: 6, busy: 75, interrupted: 130 } as const

/** `npm run bench`: see `helpText`. Tables go to stdout, and messages to stderr. */
async function main(args: readonly string[]): Promise<number> {
  const stop = new AbortController()
  try {
    const parsed = parseArguments(args)
    if (parsed.help) {
      process.stdout.write(helpText)
      return exitCodes.ok
    }
    checkWritable('--json', parsed.json)
    checkWritable('--html', parsed.html)
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop.abort())
    const say = (text: string): boolean => process.stderr.write(`${text}\n`)
    const surroundings = {
      command: ['npm run bench --', ...args].join(' '),
      home: resolve(home, '.tranca'),
      signal: stop.signal,
      onEvent: say,
    }
    const report = (result: object, lines: readonly string[], page?: () => string): void => {
      process.stdout.write(`${lines.join('\n')}\n`)
      if (parsed.json !== undefined) writeFileSync(parsed.json, `${JSON.stringify(result, undefined, 2)}\n`)
      if (parsed.html !== undefined && page !== undefined) writeFileSync(parsed.html, page())
    }
    if (parsed.headline || parsed.failover) {
      await prepareHeadline(surroundings)
      const code = await rerunInOwnNetwork(stop.signal)
      if (code !== undefined) return code
      const result = await runHeadline(surroundings, parsed.failover ? [besideRelease] : undefined)
      const plot = resolve(surroundings.home, parsed.failover ? 'failover.svg' : 'headline.svg')
      writeFileSync(plot, headlinePlot(result))
      report(result, [...headlineLines(result), '', `The plot: ${plot}`], () => headlinePage(result))
      const failed = result.parts.filter(({ failure }) => failure !== undefined)
      if (failed.length === 0) return exitCodes.ok
      return failed.every(({ wasBusy }) => wasBusy) ? exitCodes.busy : exitCodes.rowFailed
    }
    if (parsed.guide) {
      const { from, only, seconds, tls, hardlocks } = parsed
      const result = await runGuide({ ...surroundings, from, only, seconds, tls, hardlocks })
      report(result, guideLines(result))
      return result.failed.length === 0 ? exitCodes.ok : exitCodes.rowFailed
    }
    if (parsed.billing) {
      const { quick, tls, hardlocks } = parsed
      const result = await runBilling({ ...surroundings, quick, tls, hardlocks })
      report(result, billingLines(result))
      return exitCodes.ok
    }
    if (parsed.preview) {
      const { quick, tls, hardlocks } = parsed
      const result = await runPreview({ ...surroundings, quick, tls, hardlocks })
      report(result, previewTable(result))
      return result.rows.every(({ elections }) => elections === 0) ? exitCodes.ok : exitCodes.rowFailed
    }
    if (parsed.tenants) {
      const { quick, tls, hardlocks } = parsed
      const result = await runTenants({ ...surroundings, quick, tls, hardlocks })
      report(result, tenantLines(result))
      const isCalm = result.sizes
        .flatMap(({ phases }) => phases)
        .every((one) => one.refusals + one.elections === 0)
      return isCalm ? exitCodes.ok : exitCodes.rowFailed
    }
    if (parsed.adversity) {
      const { seconds, only, tls, hardlocks } = parsed
      const result = await runAdversity({ ...surroundings, seconds, only, tls, hardlocks })
      report(result, adversityLines(result), () => adversityPage(result))
      return result.ok ? exitCodes.ok : exitCodes.rowFailed
    }
    const result = await runBench({
      arguments: parsed,
      ...surroundings,
      onRow: (row) => say(`  ${Math.round(row.perSecond)} a second, p50 ${row.latency.p50Ms.toFixed(2)} ms`),
    })
    report(result, resultLines(result), () => htmlPage(result))
    return result.failed.length === 0 ? exitCodes.ok : exitCodes.rowFailed
  } catch (error) {
    if (stop.signal.aborted) {
      process.stderr.write('interrupted\n')
      return exitCodes.interrupted
    }
    process.stderr.write(`${formatError(error, 'npm run bench')}\n`)
    if (error instanceof BusyError) return exitCodes.busy
    return error instanceof UsageError ? exitCodes.usage : exitCodes.failed
  }
}

process.exitCode = await main(process.argv.slice(2))
