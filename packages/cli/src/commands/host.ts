import { countCores, processorFeature, TrancaError } from '@tranca/client'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import { CliError } from '../errors.ts'

export function addHost(kit: Kit, program: Command): void {
  const host = group(kit, program, 'host', 'help.host')
  leaf(
    kit,
    host,
    {
      name: 'cores',
      help: 'help.host.cores',
      shared: 'output',
      examples: ['tranca host cores', 'tranca host cores -o json', 'tranca host cores --lang pt-BR'],
      exits: ['ok', 'refused', 'usage'],
    },
    async ({ out, texts }) => {
      try {
        const found = countCores()
        const feature = processorFeature(found.cores)
        out.data({ ...found, feature }, () => {
          out.line(texts.get('say.cores', { ...found }))
          out.say('say.processorFeature', { feature })
        })
      } catch (error) {
        if (!(error instanceof TrancaError)) throw error
        throw new CliError('coresUnknown', error.message, error.detail)
      }
    },
  )
}
