import { readFileSync } from 'node:fs'

/** One command of a page, and what the page says that it prints. */
export interface Step {
  readonly machine: string
  readonly command: string
  readonly output: readonly string[]
  /** Where it stands: `FILE:LINE`. */
  readonly place: string
}

const PROMPT = /^\s*root@(\w+):~# (.+)$/
const PLAIN_PROMPT = /^\s*()[$#] (.+?)(?:\s+# .*)?$/

/**
 * The commands of a page, in its order: lines such as `root@n1:~# tranca status`. What follows one is its output.
 *
 * @param heading only those between this heading and the next one
 * @throws Error if there is no command under the heading
 */
export function stepsOf(file: string, heading?: string): Step[] {
  return readSteps(file, PROMPT, heading)
}

/** The same for lines that begin with `$` or `#`, and name no machine. */
export function commandsOf(file: string, heading: string): Omit<Step, 'machine'>[] {
  return readSteps(file, PLAIN_PROMPT, heading)
}

function readSteps(file: string, prompt: RegExp, heading: string | undefined): Step[] {
  const steps: Step[] = []
  let isInside = false
  let isCode = false
  let section: string | undefined
  /** The output of the last command of this block. A block of `$` lines has none. */
  let output: string[] = []
  for (const [at, line] of readFileSync(file, 'utf8').split('\n').entries()) {
    if (/^\s*```/.test(line)) {
      isInside = /^\s*```console/.test(line)
      isCode = !isCode
      output = []
      continue
    }
    if (!isCode) section = /^#+ (.+)/.exec(line)?.[1] ?? section
    if (!isInside || (heading !== undefined && section !== heading)) continue
    const [, machine, command] = prompt.exec(line) ?? []
    const last = steps.at(-1)
    if (last?.command.endsWith('\\')) {
      steps[steps.length - 1] = { ...last, command: last.command.slice(0, -1) + line.trim() }
    } else if (machine !== undefined) {
      output = []
      steps.push({ machine, command: command!, output, place: `${file}:${at + 1}` })
    } else if (line.trim() !== '') output.push(line.trim())
  }
  if (heading !== undefined && steps.length === 0) throw new Error(`${file}: no commands under "${heading}"`)
  return steps
}

/**
 * The first line of the page that the command did not print; undefined: it printed all of them. Numbers, times and the
 * widths of columns differ from run to run, and `...` stands for anything.
 */
export function missingLine(step: Pick<Step, 'output'>, printed: string): string | undefined {
  const lines = new Set(printed.split('\n').map(shape))
  return step.output.find((line) => line !== '...' && !lines.has(shape(line)))
}

function shape(line: string): string {
  return line
    .replace(/\d+(\.\d+)?/g, '0')
    .replace(/\b0(ms|s|m|h|d)( 0(ms|s|m|h))*\b/g, '0s')
    .replace(/\s+/g, ' ')
    .trim()
}
