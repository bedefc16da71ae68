import { printable } from '@tranca/tool'
import { CommanderError } from 'commander'
import type { Context } from './context.ts'
import { Exit } from './errors.ts'
import { explain } from './explain.ts'
import type { Io } from './io.ts'
import { Output } from './output.ts'
import type { Texts } from './texts/index.ts'

// The conventions of Nagios, Icinga and their relatives: one line on stdout, figures after a `|`, and the state as exit code.

/** The states of a Nagios plugin. Each one's index is its exit code. */
export const pluginStates = ['OK', 'WARNING', 'CRITICAL', 'UNKNOWN'] as const
export type PluginState = (typeof pluginStates)[number]

interface PluginVerdict {
  readonly state: PluginState
  readonly text: string
  readonly tookMs?: number
  /** The lines of detail that follow the plugin's status line. */
  readonly more?: readonly string[]
  /** Further fields for the output of `-o json`. */
  readonly data?: object
}

export function endAsPlugin(
  { out }: Pick<Context, 'out'>,
  { data, more = [], state, text, tookMs }: PluginVerdict,
): never {
  const plain = (line: string) => printable(line.replace(/\s*\n\s*/g, ' ')).replaceAll('|', '/')
  out.data({ state, text, tookMs, ...data }, () => {
    const figures = tookMs === undefined ? '' : ` | time=${(tookMs / 1_000).toFixed(3)}s`
    // A monitoring system reads only the first line as the status, so that line is never wrapped, even if SSH provides
    // a terminal.
    out.raw(`${printable(`TRANCA ${state} - ${plain(text)}${figures}`)}\n`)
    for (const line of more) out.line(plain(line))
  })
  throw new Exit(pluginStates.indexOf(state))
}

/** Runs a command as a Nagios plugin. Any error gives UNKNOWN, because the usual exit code 2 would mean CRITICAL. */
export async function asPlugin(
  work: () => unknown,
  { io, json, texts }: { io: Io; json: boolean; texts: Texts },
): Promise<void> {
  try {
    await work()
  } catch (error) {
    const isOfCommander = error instanceof CommanderError
    if (error instanceof Exit || (isOfCommander && error.exitCode === 0)) throw error
    const text = isOfCommander
      ? texts.phrase(error.message.replace(/^error: /, ''))
      : explain(error, texts).text
    endAsPlugin({ out: new Output(io, texts, json ? 'json' : 'table') }, { state: 'UNKNOWN', text })
  }
}
