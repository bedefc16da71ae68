import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { Exit } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { INSTALLED } from '../installed.ts'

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
        ['-c, --config <file>', 'option.alarmConfig', INSTALLED.alarm],
        ['--node <file>', 'option.alarmNode', INSTALLED.node],
        ['--state <file>', 'option.alarmState', INSTALLED.alarmState],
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

async function raise(context: Context, options: Options): Promise<void> {
  const { readSettings } = await import('../alarm/settings.ts')
  const { reportBadSettings, runAlarms, testAlarms } = await import('../alarm/job.ts')
  const { loadConfig } = await import('@tranca/node/internal/config')
  const { config = INSTALLED.alarm, node = INSTALLED.node } = options
  const stateFile = options.state ?? INSTALLED.alarmState
  let settings: ReturnType<typeof readSettings>
  try {
    settings = readSettings(config)
  } catch (error) {
    // Tell the cluster of the invalid settings. If that fails too, the user still gets the error about the settings.
    const report = async () => reportBadSettings(context, { own: loadConfig(node), stateFile }, error)
    if (!options.test) await report().catch(() => {})
    throw error
  }
  const job = { own: loadConfig(node), settings, stateFile }
  if (!(await (options.test ? testAlarms : runAlarms)(context, job))) throw new Exit(exitCodes.refused)
}
