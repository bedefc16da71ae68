import { printable } from '@tranca/tool'
import type { Command, CommanderError } from 'commander'
import { CliError } from './errors.ts'
import { outputForms } from './output.ts'
import type { Texts } from './texts/index.ts'

/** The most commands that are suggested in place of an unknown one. */
const HINTS_MAX = 3

/** Converts Commander's error about a wrong command line into one that ends with a hint or a working example. */
export function withExample(error: CommanderError, texts: Texts, example: string, command: Command): Error {
  if (isHelp(error)) return error
  const complaint = complaintOf(error, texts)
  const respelled = withOtherSpelling(error, texts, command)
  if (respelled !== undefined) return respelled
  return misused(isSuggested(error) ? complaint : [...complaint, texts.get('say.example', { example })])
}

/**
 * Adds a hint to the error about an unknown command.
 * It names the command in another group, such as `key install` for `license install`, or else refers to the help.
 */
export function withWayOut(error: CommanderError, texts: Texts, group: Command): Error {
  if (isHelp(error)) return error
  const complaint = complaintOf(error, texts)
  const respelled = withOtherSpelling(error, texts, group)
  if (respelled !== undefined) return respelled
  if (isSuggested(error)) return misused(complaint)
  const wanted = error.code === 'commander.unknownCommand' ? group.args[0] : undefined
  const found = leavesOf(rootOf(group)).filter((each) => each.name() === wanted)
  const hint =
    found.length > 0 && found.length <= HINTS_MAX
      ? texts.get('say.elsewhere', { commands: found.map(pathOf).join(', ') })
      : texts.get('say.seeHelp', { command: pathOf(group) })
  return misused([...complaint, hint])
}

/**
 * Returns an error with a hint if the user has confused two forms: `version` for `--version`, or `--json` for
 * `-o json`.
 */
function withOtherSpelling(error: CommanderError, texts: Texts, command: Command): Error | undefined {
  const flags = command
    .createHelp()
    .visibleOptions(command)
    .map(({ long }) => long)
  const form = outputForms.find((one) => command.args.includes(`--${one}`))
  const hint = (commands: string) =>
    misused([
      ...complaintOf({ message: error.message.split('\n')[0]! }, texts),
      texts.get('say.elsewhere', { commands }),
    ])
  if (error.code === 'commander.unknownCommand' && flags.includes(`--${command.args[0]}`))
    return hint(`${pathOf(command)} --${command.args[0]}`)
  if (error.code === 'commander.unknownOption' && form !== undefined && flags.includes('--output'))
    return hint(`-o ${form}`)
  return undefined
}

const isHelp = ({ exitCode, code }: CommanderError) => exitCode === 0 || code === 'commander.help'

/** Returns true if Commander's error already suggests a similar name, which it does in a second line. */
const isSuggested = ({ message }: CommanderError) => message.includes('\n')

const complaintOf = ({ message }: Pick<Error, 'message'>, texts: Texts) =>
  texts.phrase(message.replace(/^error: /, '')).split('\n')

/** Returns a usage error with these lines. They quote the user's input, so control characters are made printable. */
const misused = (lines: readonly string[]) =>
  new CliError('USAGE', lines[0]!, { lines: lines.map(printable).join('\n') })

export function leavesOf(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf)
}

const rootOf = (command: Command): Command => (command.parent === null ? command : rootOf(command.parent))

export const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`
