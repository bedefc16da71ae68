// Chooses the logs that scripts/releases/record.mjs records: of many, the few that show most of a release's rules.
import type { Build } from '../logs/replay.ts'
import { commandsOf, Generator, type Theme, themes } from './generator.ts'
import { type Log, type Outcome, successesIn } from './member.ts'

const ENTRIES = 250
const CANDIDATES_OF_THEME = 24
const LOGS_OF_THEME = 3

interface Candidate {
  readonly theme: Theme
  readonly log: Log
  readonly traits: ReadonlySet<string>
}

/** @throws if a command of the build succeeds in no log */
export function selectLogs(build: Build): Log[] {
  const { featureLevel } = build.protocol
  const themeList = Object.keys(themes) as Theme[]
  const candidates = Array.from({ length: CANDIDATES_OF_THEME * themeList.length }, (_, seed) =>
    candidateOf(build, seed, themeList[seed % themeList.length]!),
  )
  const seen = new Set<string>()
  const takeBest = (among: readonly Candidate[]): Log => {
    const gains = among.map(({ traits }) => [...traits].filter((trait) => !seen.has(trait)).length)
    const best = among[gains.indexOf(Math.max(...gains))]!
    for (const trait of best.traits) seen.add(trait)
    return best.log
  }
  const logs: Log[] = []
  for (let round = 0; round < LOGS_OF_THEME; round++)
    for (const theme of themeList) logs.push(takeBest(candidates.filter((one) => one.theme === theme)))
  for (const { name } of commandsOf(build.protocol, featureLevel)) {
    if (seen.has(name)) continue
    const among = candidates.filter(({ traits }) => traits.has(name))
    if (among.length === 0) throw new Error(`${name} succeeds in no log`)
    logs.push(takeBest(among))
  }
  return logs
}

/** Every fourth log begins at the level before, as a cluster does that is upgraded. */
function candidateOf(build: Build, seed: number, theme: Theme): Candidate {
  const level = build.protocol.featureLevel - Number(seed % 4 === 0)
  const generator = new Generator(build, { seed, theme, entries: ENTRIES, level })
  const traits = new Set<string>()
  generator.observe = (_, outcome) => {
    for (const trait of traitsOf(outcome)) traits.add(trait)
  }
  return { theme, log: generator.run(), traits }
}

/** What tells one rule from another: how a command ends, what it causes for others, and which fields its rows have. */
function traitsOf(outcome: Outcome): string[] {
  const { operation, result, answers, events, changes } = outcome
  const ending = result === undefined ? 'waits' : result.ok ? 'ok' : result.cause
  const effects = [
    ...answers.map(([, , answer]) => (answer.ok ? 'granted' : answer.cause)),
    ...events.map(({ kind }) => kind),
    ...changes.map(([key, json]) => `${key[0]} ${json === undefined}`),
  ]
  const fields = changes.flatMap(([key, json = '']) =>
    (json.match(/"[a-zA-Z]+":/g) ?? []).map((one) => key[0] + one),
  )
  return [
    ...successesIn(outcome),
    ...['', ...effects].map((effect) => `${operation?.op} ${ending} ${effect}`),
    ...fields,
  ]
}
