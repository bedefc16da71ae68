import { newProgram } from '@tranca/tool/program'
import { type Command, Option } from 'commander'
import { groupTail, type Kit } from './command-kit.ts'
import type { Io } from './io.ts'
import { withWayOut } from './misuse.ts'
import { languages, type TextKey, Texts } from './texts/index.ts'
import { version } from './version.ts'

export type AddCommands = (kit: Kit, program: Command) => void

export interface ProgramOptions {
  /** The arguments after `--`, such as the command that `lock run` runs. */
  readonly afterDashes?: readonly string[]
  readonly texts?: Texts
}

/** Builds a new Commander program that shares no state with others. It throws errors instead of exiting. */
export function programWith(addCommands: AddCommands, io: Io, options: ProgramOptions): Command {
  const texts = options.texts ?? new Texts('en')
  const kit: Kit = { io, texts, afterDashes: options.afterDashes ?? [] }
  const words = { version: texts.get('option.version'), help: texts.get('option.help') }
  const program = newProgram(io, { name: 'tranca', about: texts.get('program.about'), version, words })
  program
    .addOption(new Option('--lang <language>', texts.get('option.lang')).choices(languages))
    .configureHelp({ styleTitle: (title) => translated(texts, title), showGlobalOptions: false })

  program.exitOverride((error) => {
    throw withWayOut(error, texts, program)
  })
  // Options after a subcommand's name belong to that subcommand, because `backup` and `backup show` both take `-o`.
  program.enablePositionalOptions()
  addCommands(kit, program)
  for (const command of everyCommand(program)) acceptLanguage(command)
  program.addHelpText('after', () => groupTail(kit, program))
  return program
}

/** Lets a subcommand accept `--lang`. Its value was already read, before the program was built. */
function acceptLanguage(command: Command): void {
  if (command.parent === null) return
  command.addOption(new Option('--lang <language>').choices(languages).hideHelp())
}

function everyCommand(command: Command): Command[] {
  return [command, ...command.commands.flatMap(everyCommand)]
}

const titles: Readonly<Record<string, TextKey>> = {
  'Usage:': 'heading.usage',
  'Arguments:': 'heading.arguments',
  'Options:': 'heading.options',
  'Commands:': 'heading.commands',
}

function translated(texts: Texts, title: string): string {
  const key = titles[title]
  return key === undefined ? title : texts.get(key)
}
