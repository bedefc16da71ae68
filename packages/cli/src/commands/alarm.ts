import { readFileSync } from 'node:fs'
import { writeWhole } from '@tranca/certificates'
import { type Facts, silenceOf } from '@tranca/health'
import type { Command } from 'commander'
import { deliver } from '../alarm/deliver.ts'
import { type Letter, letterOf, testLetter } from '../alarm/letter.ts'
import { type Memory, newsFor } from '../alarm/memory.ts'
import type { Target } from '../alarm/settings.ts'
import { type Look, lookOf, lookOfSilence, withCurrentKeys } from '../alarm/troubles.ts'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { Exit } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { explain } from '../explain.ts'
import { gatherFacts } from '../findings.ts'
import { INSTALLED } from '../installed.ts'
import { Texts } from '../texts/index.ts'

interface Options {
  readonly config?: string
  readonly node?: string
  readonly state?: string
  readonly test?: boolean
}

export function addAlarm(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'alarm',
      help: 'help.alarm',
      options: [
        ['-c, --config <file>', 'option.alarmConfig', `${INSTALLED.config}/alarm.yml`],
        ['--node <file>', 'option.alarmNode', `${INSTALLED.config}/node.yml`],
        ['--state <file>', 'option.alarmState', '/var/lib/tranca-alarm/state.json'],
        ['--test', 'option.alarmTest'],
      ],
      shared: 'nodes',
      examples: [
        'tranca alarm --test',
        'systemctl enable --now tranca-alarm.timer',
        'tranca alarm --config alarm.yml --node n1.yml --state alarm.json',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    raise,
  )
}

/** The timer runs every minute, or a little less often. */
const MINUTES_OF_FORGETFUL = 2

async function raise(context: Context, options: Options): Promise<void> {
  const { readSettings } = await import('../alarm/settings.ts')
  const settings = readSettings(options.config ?? `${INSTALLED.config}/alarm.yml`)
  const texts = settings.language === undefined ? context.texts : new Texts(settings.language)
  const { loadConfig } = await import('@tranca/node')
  const own = loadConfig(options.node ?? `${INSTALLED.config}/node.yml`)
  const send = async (target: Target, letter: Letter): Promise<boolean> => {
    try {
      await deliver(target, letter, settings)
      return true
    } catch (error) {
      context.out.warn('say.alarmFailed', { reason: (error as Error).message })
      return false
    }
  }
  if (options.test) {
    const letter = testLetter(texts, own.cluster)
    const sent = await Promise.all(settings.targets.map((target) => send(target, letter)))
    if (sent.includes(false)) throw new Exit(exitCodes.refused)
    return context.out.say('say.alarmSent', { count: sent.length })
  }
  const { isSpeaker, isUndecided, troubles } = await look(context, texts, own.id)
  const stateFile = options.state ?? '/var/lib/tranca-alarm/state.json'
  const memories = readMemories(stateFile)
  const nowMs = context.io.now()
  const clock = new Date(nowMs)
  // On a disk that is full or broken, nobody knows later what was told, or since when something lasts: then all of it is
  // told at once, and once an hour.
  const trouble = troubleOfKeeping(stateFile, memories)
  const mayTell = trouble === undefined || clock.getMinutes() < MINUTES_OF_FORGETFUL
  const now = {
    nowMs,
    minute: clock.getHours() * 60 + clock.getMinutes(),
    afterMinutes: trouble === undefined ? settings.afterMinutes : 0,
    isUndecided,
  }
  let isMissing = false
  const next: Record<string, Memory> = {}
  // Side by side: a target that does not answer must not use up the time of the others.
  const tell = async (target: Target) => {
    const name = target.mail ?? target.webhook ?? target.command!.join(' ')
    const news = newsFor(target, withCurrentKeys(memories[name] ?? []), troubles, now)
    const isQuiet = news.begun.length + news.over.length === 0
    // All members keep the same books, and one of them speaks: so each thing is told once, also after a failover.
    const isTold =
      isQuiet || !isSpeaker || !mayTell || (await send(target, letterOf(news, texts, own.cluster)))
    next[name] = isTold ? news.told : news.untold
    isMissing ||= !isTold
  }
  await Promise.all(settings.targets.map(tell))
  if (trouble !== undefined) throw trouble
  writeWhole(stateFile, JSON.stringify(next), 0o600)
  if (isMissing) throw new Exit(exitCodes.refused)
}

/** The member that leads speaks; without a leader, the first one that answers; without any, everybody. */
async function look(
  context: Context,
  texts: Texts,
  own: number,
): Promise<Look & { readonly isSpeaker: boolean }> {
  let facts: Facts | undefined
  let reason = ''
  try {
    facts = await context.withAdmin(async (admin) => {
      const reports = await admin.statusOfAll()
      const silent = reports.flatMap((report) =>
        report.ok ? [] : [`${report.address}: ${texts.phrase(silenceOf(report.error))}`],
      )
      reason = silent.join('; ')
      return gatherFacts(admin, reports, context.io.now())
    })
  } catch (error) {
    reason = explain(error, texts).text
  }
  if (facts === undefined)
    return { isSpeaker: true, ...lookOfSilence(texts.get('alarm.silence', { reason })) }
  const speaker = facts.isLed ? facts.best.node : facts.patients[0]?.status.node
  return { isSpeaker: speaker === own, ...lookOf(facts, texts) }
}

function troubleOfKeeping(file: string, memories: Readonly<Record<string, Memory>>): Error | undefined {
  try {
    writeWhole(file, JSON.stringify(memories), 0o600)
    return undefined
  } catch (error) {
    return error as Error
  }
}

/** By target. A file that cannot be read is as good as none: then everything is told again. */
function readMemories(file: string): Readonly<Record<string, Memory>> {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Record<string, Memory>
  } catch {
    return {}
  }
}
