import { forSystem } from '@tranca/tool/internal/system-advice'
import { helpTail } from '@tranca/tool/program'
import { type Command, Option } from 'commander'
import { type CommonOptions, Context } from './context.ts'
import { complaint } from './errors.ts'
import { exitCodes } from './exit-codes.ts'
import type { Io } from './io.ts'
import { leavesOf, withExample, withWayOut } from './misuse.ts'
import { pluginStates } from './monitoring-plugin.ts'
import { withOtherNamespaces } from './numbering/other-namespaces.ts'
import { outputForms } from './output.ts'
import { hasShortHelp } from './short-help.ts'
import type { TextKey, Texts } from './texts/index.ts'

/** The shared objects for building the commands. */
export interface Kit {
  readonly io: Io
  readonly texts: Texts
  /** The part of the command line after `--`. */
  readonly afterDashes: readonly string[]
}

type HelpKey = Extract<TextKey, `help.${string}`>
type ArgumentKey = Extract<TextKey, `argument.${string}`>
type OptionKey = Extract<TextKey, `option.${string}`>

export interface LeafSpec {
  readonly name: string
  readonly help: HelpKey
  /** The command's arguments: each name in Commander's form (`<name>`, `[name]`, `<names...>`), and its help text. */
  readonly args?: readonly (readonly [string, ArgumentKey])[]
  /** The command's options: the flags, the help text, and the default value that the help shows. */
  readonly options?: readonly (readonly [string, OptionKey, string?])[]
  /**
   * The common options that the command accepts.
   * Each level includes the one before it: `--output`, the connection's options, `--namespace`, and `--session-file`.
   */
  readonly shared: 'none' | 'output' | 'nodes' | 'namespace' | 'sessions'
  /** The examples in the command's help. Each must be a complete command line that works. */
  readonly examples: readonly [string, string, string, ...string[]]
  readonly exits: readonly (keyof typeof exitCodes | 'child' | 'plugin' | 'passed' | 'failed')[]
}

/** Adds a command that only groups others, such as `tranca lock`. */
export function group(kit: Kit, parent: Command, name: string, help: HelpKey): Command {
  const command = parent.command(name).description(kit.texts.get(help))
  command.helpOption('-h, --help', kit.texts.get('option.help'))
  command.helpCommand(false)
  command.exitOverride((error) => {
    throw withWayOut(error, kit.texts, command)
  })
  return command.addHelpText('after', () => groupTail(kit, command))
}

/** Adds an executable command. `work` gets the call's context, the options and the arguments. */
export function leaf<Options extends object, Args extends readonly unknown[]>(
  kit: Kit,
  parent: Command,
  spec: LeafSpec,
  work: (context: Context, options: Options, ...args: Args) => Promise<void>,
): Command {
  const { texts } = kit
  const command = parent.command(spec.name).description(texts.get(spec.help))
  command.helpOption('-h, --help', texts.get('option.help'))
  for (const [name, key] of spec.args ?? []) command.argument(name, texts.get(key))
  for (const [flags, key, shown] of spec.options ?? []) {
    command.addOption(new Option(flags, withDefault(texts.get(key), shown)))
  }
  addShared(kit, command, spec.shared)
  examplesOf.set(command, spec.examples)
  command.exitOverride((error) => {
    throw withExample(error, texts, forSystem(spec.examples[0]), command)
  })
  command.addHelpText('after', () => pageEnd(kit, spec.examples, spec.exits))
  command.action(async (...all: unknown[]) => {
    const options = command.opts<Options & CommonOptions>()
    for (const option of command.options)
      refuseShellPath(option, command.getOptionValue(option.attributeName()))
    const { namespace, company, branch, period } = command.opts<Record<string, string>>()
    texts.place = { namespace, company, branch, period }
    const context = new Context(kit.io, texts, options)
    try {
      await work(context, options, ...(all.slice(0, -2) as unknown as Args))
    } catch (error) {
      throw await withOtherNamespaces(context, error)
    }
  })
  return command
}

/** Refuses a path that the shell has not expanded. `--config=~/n1.yml` would name a folder `~` in the current one. */
function refuseShellPath(option: Option, value: unknown): void {
  if (!PATH_OPTION.test(option.flags) || typeof value !== 'string' || !/^[~$]/.test(value)) return
  throw complaint('shellPath', { flag: option.long, value: JSON.stringify(value) })
}

export const PATH_OPTION = /[<[](?:file|folder|dir|directory|path)[>\]]/

function addShared(kit: Kit, command: Command, shared: LeafSpec['shared']): void {
  const { texts } = kit
  const add = (flags: string, key: OptionKey, variable: string, shown?: string): void => {
    const text = withDefault(texts.get(key), shown)
    command.addOption(new Option(flags, `${text} [${variable}]`).helpGroup(texts.get('heading.connection')))
  }
  if (shared === 'none') return
  if (shared !== 'output') {
    add('-a, --addresses <list>', 'option.addresses', 'TRANCA_ADDRESSES')
    add('--ca <file>', 'option.ca', 'TRANCA_CA')
    add('--cert <file>', 'option.cert', 'TRANCA_CERT')
    add('--key <file>', 'option.key', 'TRANCA_KEY')
    add('--token-file <file>', 'option.tokenFile', 'TRANCA_TOKEN_FILE')
    add('--server-name <name>', 'option.serverName', 'TRANCA_SERVER_NAME')
    add('--timeout <duration>', 'option.timeout', 'TRANCA_TIMEOUT', '10s')
  }
  if (shared === 'namespace' || shared === 'sessions') {
    add('-n, --namespace <name>', 'option.namespace', 'TRANCA_NAMESPACE', 'production')
  }
  if (shared === 'sessions') add('--session-file <file>', 'option.sessionFile', 'TRANCA_SESSION_FILE')
  const forms = outputForms.join('|')
  add(`-o, --output <${forms}>`, 'option.output', 'TRANCA_OUTPUT', 'table')
}

function withDefault(text: string, shown: string | undefined): string {
  return shown === undefined ? text : `${text} (${shown})`
}

/** Examples by command, for the help of the groups above it. */
export const examplesOf = new WeakMap<Command, LeafSpec['examples']>()

/** Returns the end of a group's help: examples of its commands, and all exit codes. */
export function groupTail(kit: Kit, command: Command): string {
  if (hasShortHelp(command)) return ''
  const inside = command.commands.flatMap(leavesOf).map((each) => examplesOf.get(each) ?? [])
  const first = inside.flatMap((examples) => examples.slice(0, 1))
  const more = inside.flatMap((examples) => examples.slice(1))
  const shown = first.length >= EXAMPLES_MIN ? first : [...first, ...more].slice(0, EXAMPLES_MIN)
  const codes = Object.keys(exitCodes) as (keyof typeof exitCodes)[]
  return pageEnd(kit, shown.slice(0, EXAMPLES_MAX), codes)
}

/**
 * The exit codes by the names that the help uses. The help of `tranca drill` calls `ok` "passed", and `refused`
 * "failed".
 */
const codesByName = { ...exitCodes, passed: exitCodes.ok, failed: exitCodes.refused }

const EXAMPLES_MIN = 3
const EXAMPLES_MAX = 8

function pageEnd({ texts }: Kit, examples: readonly string[], exits: LeafSpec['exits']): string {
  const codes = exits.flatMap((name) => {
    if (name === 'plugin')
      return pluginStates.map(
        (state, code) => `${String(code).padStart(3)}  ${texts.get(`probe.exit.${state}`)}`,
      )
    const text = texts.get(`exit.${name}` as TextKey)
    return name === 'child' ? `     ${text}` : `${String(codesByName[name]).padStart(3)}  ${text}`
  })
  const shown = examples.map((example) => forSystem(example))
  return helpTail([texts.get('heading.examples'), shown], [texts.get('heading.exitCodes'), codes])
}
