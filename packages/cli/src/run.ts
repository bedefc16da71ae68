import { runProgram } from '@tranca/tool/program'
import { unescapeArguments } from '@tranca/tool/sentences'
import { complaint } from './errors.ts'
import { exitCodes } from './exit-codes.ts'
import { explain } from './explain.ts'
import type { Io } from './io.ts'
import { asPlugin } from './monitoring-plugin.ts'
import { type AddCommands, programWith } from './program-frame.ts'
import { chooseLanguage, Texts } from './texts/index.ts'

/** Runs one command line and returns its exit code. Never throws, never exits. */
export function run(args: readonly string[], io: Io): Promise<number> {
  const texts = new Texts(chooseLanguage(args, io.env))
  const dashes = args.indexOf('--')
  const own = unescapeArguments(dashes < 0 ? args : args.slice(0, dashes))
  const afterDashes = dashes < 0 ? [] : args.slice(dashes + 1)
  const work = async () => {
    refuseUnreadable(args)
    return programWith(await commandsFor(own), io, { texts, afterDashes }).parseAsync(own, { from: 'user' })
  }
  const json = wantsJson(own, io)
  const command = own.find((arg, at) => !arg.startsWith('-') && own[at - 1] !== '--lang')
  return runProgram(command === 'probe' ? () => asPlugin(work, { io, json, texts }) : work, {
    name: 'tranca',
    io,
    json,
    phrase: (english) => texts.phrase(english),
    explain: (error) => {
      const explained = explain(error, texts)
      const isDefect = explained.exitCode === exitCodes.internal && error instanceof Error
      return { ...explained, stack: isDefect ? error.stack : undefined }
    },
  })
}

/**
 * Loads the commands that a command line needs.
 * Frequent or long-running commands load only their own code, which saves start time and memory.
 */
async function commandsFor([first, second]: readonly string[]): Promise<AddCommands> {
  if (first === 'status') return (await import('./commands/status.ts')).addStatus
  if (first === 'alarm') return (await import('./commands/alarm.ts')).addAlarm
  if (first === 'cert' && second === 'renew') return (await import('./commands/cert.ts')).addCert
  if (first === 'node' && second === 'start') return (await import('./commands/node.ts')).addNode
  return (await import('./program.ts')).addCommands
}

/** Refuses an argument that is not UTF-8. Its unreadable bytes all become U+FFFD, so two names could become one. */
function refuseUnreadable(args: readonly string[]): void {
  const unreadable = args.find((arg) => arg.includes('\ufffd'))
  if (unreadable !== undefined) throw complaint('notUtf8', { argument: JSON.stringify(unreadable) })
}

function wantsJson(args: readonly string[], io: Io): boolean {
  for (const [at, arg] of args.entries()) {
    if (arg === '-o' || arg === '--output') return args[at + 1] === 'json'
    if (arg === '--output=json' || arg === '-ojson') return true
  }
  return io.env.TRANCA_OUTPUT === 'json'
}
