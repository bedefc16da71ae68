import { printable } from '@tranca/tool'
import type { Command, CommanderError } from 'commander'
import { CliError } from './errors.ts'
import { outputForms } from './output.ts'
import type { Texts } from './texts/index.ts'

/** More commands than these are no help. */
const HINTS_MAX = 3

/** A wrong command line ends with a right one. */
export function withExample(error: CommanderError, texts: Texts, example: string, command: Command): Error {
  if (isHelp(error)) return error
  const complaint = complaintOf(error, texts)
  const respelled = withOtherSpelling(error, texts, command)
  if (respelled !== undefined) return respelled
  return misused(isSuggested(error) ? complaint : [...complaint, texts.get('say.example', { example })])
}

/**
 * A command that this group does not have may be in another one (`license install` is `key install`); otherwise
 * the help has all that there are.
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

/** The unknown word exists in another role: `version` is an option, and `--json` is a value of `-o`. */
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

/** Commander knows a similar name. */
const isSuggested = ({ message }: CommanderError) => message.includes('\n')

const complaintOf = ({ message }: Pick<Error, 'message'>, texts: Texts) =>
  texts.phrase(message.replace(/^error: /, '')).split('\n')

/** The words of the command line are in it, with whatever characters they have. */
const misused = (lines: readonly string[]) =>
  new CliError('USAGE', lines[0]!, { lines: lines.map(printable).join('\n') })

export function leavesOf(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leavesOf)
}

const rootOf = (command: Command): Command => (command.parent === null ? command : rootOf(command.parent))

export const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`
