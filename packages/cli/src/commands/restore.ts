import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { INSTALLED } from '../installed.ts'
import { machineOptions } from '../machine/options.ts'
import type { RestoreOptions } from './restore-run.ts'

export function addRestore(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'restore',
      help: 'help.restore',
      options: [
        ['--from <paths...>', 'option.restoreFrom'],
        ['-c, --config <file>', 'option.config', INSTALLED.node],
        ['--start', 'option.restoreStart'],
        ['--index <number>', 'option.restoreIndex'],
        ['--as-new-cluster <name>', 'option.asNewCluster'],
        ['--ignore <addresses>', 'option.ignoreAddresses'],
        ['--recovery-file <file>', 'option.restoreRecovery'],
        ['--members <list>', 'option.restoreMembers'],
        ['--address <address>', 'option.restoreAddress'],
        ['--balancer <hosts>', 'option.restoreBalancer'],
        ...machineOptions,
      ],
      shared: 'output',
      examples: [
        'tranca restore --from /var/lib/tranca/data --start',
        'tranca restore --from erp.tranca --recovery-file erp.recovery --start',
        'tranca restore --from /backup/erp.tranca --config n1.yml',
        'tranca restore --from /var/lib/tranca/data /mnt/n2/data --config n1.yml --index 84213',
        'tranca restore --from erp.tranca --config test-n1.yml --as-new-cluster rehearsal',
      ],
      exits: ['ok', 'refused', 'usage', 'damaged'],
    },
    async (context, options: RestoreOptions) => {
      const { restore } = await import('./restore-run.ts')
      await restore(context, options)
    },
  )
}
