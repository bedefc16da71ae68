import { helpTail } from '@tranca/tool/program'
import type { Command } from 'commander'
import { pathOf } from './misuse.ts'
import type { TextKey, Texts } from './texts/index.ts'

interface ShortHelp {
  /** The text keys of the commands in the short help. Each key ends with the name of its command. */
  readonly commands: readonly Extract<TextKey, `brief.${string}`>[]
  readonly examples?: readonly string[]
}

const shortened = new WeakSet<Command>()

/** Makes `--help` of a large group fit one screen. `--help-all` shows the whole page. */
export function shortenHelp(group: Command, texts: Texts, help: ShortHelp): void {
  const whole = group.helpInformation.bind(group)
  shortened.add(group)
  group.helpInformation = (context) => (shortened.has(group) ? pageOf(group, texts, help) : whole(context))
  group.option('--help-all', texts.get('option.helpAll')).on('option:help-all', () => {
    shortened.delete(group)
    group.help()
  })
}

export function hasShortHelp(group: Command): boolean {
  return shortened.has(group)
}

function pageOf(group: Command, texts: Texts, { commands, examples }: ShortHelp): string {
  const names = commands.map((key) => key.split('.').at(-1)!)
  const width = Math.max(...names.map((name) => name.length))
  const lines = commands.map((key, at) => `${names[at]!.padEnd(width)}  ${texts.get(key)}`)
  const command = pathOf(group)
  return [
    `${texts.get('heading.usage')} ${command} ${group.usage()}`,
    '',
    group.description(),
    helpTail([texts.get('heading.mainCommands'), lines]),
    ...(examples ? [helpTail([texts.get('heading.examples'), examples])] : []),
    '',
    texts.get('say.helpOfAll', { command, count: group.commands.length }),
    texts.get('say.helpOfOne', { command }),
    ...(group.parent === null ? [texts.get('say.helpInOtherLanguage')] : []),
    '',
  ].join('\n')
}
