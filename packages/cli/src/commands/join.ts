import type { Command } from 'commander'
import { checkName } from '../certified-members.ts'
import { type Kit, leaf } from '../command-kit.ts'
import { INSTALLED } from '../installed.ts'
import type { JoinOptions } from '../machine/join/join.ts'
import { machineOptions } from '../machine/options.ts'

export function addJoin(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'join',
      help: 'help.join',
      args: [['[token...]', 'argument.joinToken']],
      options: [
        ['--place <name>', 'option.place'],
        ['--witness', 'option.witness'],
        ...machineOptions,
        ['--dir <folder>', 'option.initDir', INSTALLED.config],
      ],
      shared: 'output',
      examples: [
        'tranca join TOKEN',
        'tranca join',
        'tranca join TOKEN --place cloud --witness',
        'tranca join TOKEN --data /srv/tranca --interface eth1',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    async (context, options: JoinOptions, words: readonly string[]) => {
      if (options.place !== undefined) checkName('--place', options.place)
      const { rejoin } = await import('../machine/join/rejoin.ts')
      if (
        words.length > 0 &&
        (await rejoin(context, options.dir ?? INSTALLED.config, words.join(''), options))
      )
        return
      const { joinCluster } = await import('../machine/join/join.ts')
      const { SetupStore } = await import('../machine/setup/store.ts')
      const setup = new SetupStore(options.dir ?? INSTALLED.config)
      const join = () => joinCluster(context, options, words.length === 0 ? undefined : words.join(''))
      await (setup.has('pending') ? setup.locked(join) : join())
    },
  )
}
