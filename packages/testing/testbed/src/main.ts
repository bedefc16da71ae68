import { fileURLToPath } from 'node:url'
import { checkWritable, makeFolder } from '@tranca/tool'
import { formatError } from '@tranca/tool/internal'
import { helpText, parseArguments, scenarioLines } from './arguments.ts'
import { drill } from './drill.ts'
import { allDrills, drillNamed } from './drills.ts'
import { buildRelease, releases } from './earlier-build.ts'
import { exitCodes } from './exit-codes.ts'
import { rerunInOwnNetwork } from './network/own-network.ts'
import { drilledPeers } from './peers/drilled-peers.ts'
import { exitCodeOf, needPackages, runDrill, type Surroundings } from './runner.ts'

async function runScenarios(args: readonly string[], surroundings: Surroundings): Promise<number> {
  const { signal, say } = surroundings
  const parsed = parseArguments(args)
  if (parsed.help || parsed.list) {
    say(parsed.help ? helpText(await allDrills()) : scenarioLines.join('\n'))
    return exitCodes.ok
  }
  checkWritable('--json', parsed.json)
  makeFolder('--histories', parsed.histories)
  // What is missing is told before the first trial, not after the last.
  await needPackages(
    parsed.peers
      .map((name) => drilledPeers[name])
      .flatMap(({ name, needsPackages }) => (needsPackages ? [name] : [])),
    signal,
  )
  // The drill's own network reaches no registry, so the last release is built first.
  if (parsed.from === undefined && parsed.scenarios.some(({ beginsEarlier }) => beginsEarlier))
    await buildRelease(releases.last)
  if (parsed.scenarios.some(({ needs }) => needs === 'network')) {
    const code = await rerunInOwnNetwork(signal)
    if (code !== undefined) return code
  }
  const command = ['npm run drill --', ...args].join(' ')
  return drill(parsed, { ...surroundings, command, peers: drilledPeers })
}

/** `npm run drill`: see `helpText`. */
async function main(args: readonly string[]): Promise<number> {
  const stop = new AbortController()
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => stop.abort())
  const surroundings = {
    home: fileURLToPath(new URL('../../../../../.tranca', import.meta.url)),
    signal: stop.signal,
    say: (line: string): void => void process.stdout.write(`${line}\n`),
  }
  try {
    const own = await drillNamed(args[0])
    return await (own ? runDrill(own, args.slice(1), surroundings) : runScenarios(args, surroundings))
  } catch (error) {
    if (stop.signal.aborted) {
      process.stderr.write('interrupted\n')
      return exitCodes.interrupted
    }
    const code = exitCodeOf(error)
    process.stderr.write(
      `${code === exitCodes.cannot ? `${args[0]}: not done: ` : ''}${formatError(error, 'npm run drill')}\n`,
    )
    return code
  }
}

process.exitCode = await main(process.argv.slice(2))
