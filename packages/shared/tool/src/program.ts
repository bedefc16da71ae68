import { Command, CommanderError, type ErrorOptions } from 'commander'
import { Exit } from './exit.ts'
import { foldFor, terminalWidth } from './fold.ts'

export { ask, askBesidePipe, askSecret, hasInput } from './terminal.ts'
export { Exit }

/**
 * The frame of programs with commands, for `tranca` and `tranca-vendor`: where a program reads and writes, how its help
 * ends, and what happens after an error.
 *
 * @example
 * const io = programIo()
 * const program = newProgram(io, { name: 'greet', about: 'Greets.', version: '1.0.0', words })
 * program.command('hello').action(() => io.stdout.write('hello\n'))
 * await runMain(() => runProgram(() => program.parseAsync(args, { from: 'user' }), { name: 'greet', io, json, explain }))
 */

/** A program's output streams, environment variables and clock. Tests replace them. */
export interface ProgramIo {
  /** Output for programs: the data that was asked for. */
  readonly stdout: TextSink
  /** Messages for people: progress, warnings, errors. */
  readonly stderr: TextSink
  readonly env: Readonly<Record<string, string | undefined>>
  /** Wall clock, epoch ms. */
  now(): number
}

export interface TextSink {
  write(text: string): unknown
  readonly isTTY?: boolean | undefined
  readonly columns?: number | undefined
}

/** Returns the real output streams, environment variables and clock of this process. */
export function programIo(): ProgramIo {
  return { stdout: process.stdout, stderr: process.stderr, env: process.env, now: () => Date.now() }
}

/**
 * A command whose error "too many arguments" does not repeat the arguments. The library Commander would print them all,
 * and an argument may be a secret, such as a join token.
 */
class ArgumentHidingCommand extends Command {
  override createCommand(name?: string): Command {
    return new ArgumentHidingCommand(name)
  }

  override error(message: string, options?: ErrorOptions): never {
    const hasList = options?.code === 'commander.excessArguments'
    return super.error(hasList ? message.replace(`: ${this.args.join(', ')}.`, '.') : message, options)
  }
}

/** Creates a Commander program without commands. It throws where Commander would normally exit. */
export function newProgram(
  io: ProgramIo,
  { name, about, version, words }: { name: string; about: string; version: string; words: HelpWords },
): Command {
  return new ArgumentHidingCommand(name)
    .description(about)
    .version(version, '-V, --version', words.version)
    .helpOption('-h, --help', words.help)
    .helpCommand(false)
    .exitOverride()
    .showSuggestionAfterError()
    .configureOutput({
      writeOut: (text) => io.stdout.write(foldFor(io.stdout, text)),
      writeErr: (text) => io.stderr.write(foldFor(io.stderr, text)),
      // Commander prints no errors, because `runProgram` prints them in the user's language and output format.
      outputError: () => undefined,
      getOutHelpWidth: () => terminalWidth(io.stdout) ?? io.stdout.columns ?? HELP_WIDTH,
      getErrHelpWidth: () => terminalWidth(io.stderr) ?? io.stderr.columns ?? HELP_WIDTH,
      // The output has no colors, so NO_COLOR needs no handling.
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    })
}

/** The texts of the two options that every program has. */
export interface HelpWords {
  readonly version: string
  readonly help: string
}

const HELP_WIDTH = 100

/** The end of a help page: sections such as "Examples:" and "Exit codes:", each with its lines. */
export function helpTail(
  ...sections: readonly (readonly [title: string, lines: readonly string[]])[]
): string {
  return sections.flatMap(([title, lines]) => ['', title, ...lines.map((line) => `  ${line}`)]).join('\n')
}

/** The message that a program prints for an error, and its exit code. */
export interface Explained {
  /** The error's code. It is stable, so scripts may depend on it. */
  readonly code: string
  readonly text: string
  readonly detail: Readonly<Record<string, unknown>>
  readonly exitCode: number
  /** The stack trace to print, if the error is a bug in the program. */
  readonly stack?: string | undefined
}

/** The exit codes for success and for a wrong command line, which all programs share. */
const DONE = 0
const USAGE = 2

/** Does the work of one command line, and returns the exit code. Never throws, never exits. */
export async function runProgram(
  work: () => unknown,
  options: {
    readonly name: string
    readonly io: ProgramIo
    /** True to print an error as JSON. */
    readonly json: boolean
    readonly explain: (error: unknown) => Explained
    /** Puts what Commander says about a wrong command line into the user's language. */
    readonly phrase?: (english: string) => string
  },
): Promise<number> {
  const { name, io, json, explain, phrase = (english) => english } = options
  try {
    await work()
    return DONE
  } catch (error) {
    if (error instanceof Exit) return error.exitCode
    const isHelp =
      error instanceof CommanderError && (error.exitCode === 0 || error.code === 'commander.help')
    if (isHelp) return error.exitCode === 0 ? DONE : USAGE
    const { code, text, detail, exitCode, stack } =
      error instanceof CommanderError ? wrongLine(error, phrase) : explain(error)
    if (json) io.stderr.write(`${JSON.stringify({ error: { code, message: text, detail } })}\n`)
    else
      io.stderr.write(`${foldFor(io.stderr, `${name}: ${text}`)}\n${stack === undefined ? '' : `${stack}\n`}`)
    return exitCode
  }
}

function wrongLine({ message }: CommanderError, phrase: (english: string) => string): Explained {
  const text = phrase(message.replace(/^error: /, ''))
  return { code: 'USAGE', text, detail: {}, exitCode: USAGE }
}

/** Calls `run` with the arguments of this process, and sets the process's exit code to the result. */
export async function runMain(run: (args: readonly string[]) => Promise<number>): Promise<void> {
  // It is not an error if the reader has gone away (`tranca doctor | head`), and the command keeps its exit code. A command
  // that runs until Ctrl-C is asked to stop, once.
  let isStopping = false
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
    if (!isStopping) isStopping = process.emit('SIGINT', 'SIGINT')
  })
  // If the reader of standard error has gone away, the work must go on, such as a command that runs under a lock.
  process.stderr.on('error', () => {})
  process.exitCode = await run(process.argv.slice(2))
}
