import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { DrillFlags } from '../drill/settings.ts'

export function addDrill(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'drill',
      help: 'help.drill',
      options: [
        ['--seconds <number>', 'option.drillSeconds', '60'],
        ['--rate <number>', 'option.drillRate', '200'],
        ['--capacity', 'option.drillCapacity'],
        ['--product <number>', 'option.drillProduct'],
        ['--faults <kind>', 'option.drillFaults', 'wait'],
        ['--run <command>', 'option.drillRun'],
        ['--trials <number>', 'option.drillTrials', '1'],
        ['--run-timeout <duration>', 'option.drillRunTimeout', '2m'],
        ['--max-silence <duration>', 'option.drillMaxSilence', '5s'],
        ['--max-away <duration>', 'option.drillMaxAway', '5m'],
        ['--html <file>', 'option.drillHtml'],
      ],
      shared: 'nodes',
      examples: [
        'tranca drill --html drill.html',
        'tranca drill --seconds 120 --max-silence 2s -o json',
        'tranca drill --faults planned --product 4000',
        'tranca drill --trials 3 --run power-off-leader',
        'tranca drill --capacity',
      ],
      exits: ['passed', 'failed', 'usage', 'unreachable', 'undecided'],
    },
    // The drill is loaded only when it runs, so that the other commands start as fast as without it.
    async (context, flags: DrillFlags) => (await import('../drill/run.ts')).drill(context, flags),
  )
}
