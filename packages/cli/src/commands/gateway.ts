import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { complaint } from '../errors.ts'

export function addGateway(kit: Kit, program: Command): void {
  const gateway = leaf(
    kit,
    program,
    {
      name: 'gateway',
      help: 'help.gateway',
      options: [['-c, --config <file>', 'option.config']],
      shared: 'none',
      examples: [
        'tranca gateway --config gateway.yml',
        'tranca gateway -c /etc/tranca/gateway.yml',
        'tranca gateway -c gateway.yml | tee -a gateway.log',
      ],
      exits: ['ok', 'usage', 'internal'],
    },
    async ({ io, out }, options: { config: string }) => {
      const { loadConfig } = await import('@tranca/node')
      const { GatewayThread } = await import('../gateway/gateway-thread.ts')
      const config = loadConfig(options.config)
      if (config.listen.http === undefined) {
        throw complaint('noGatewayAddress', { config: options.config })
      }
      const asked = new Promise<void>((resolve) => {
        const quiet = io.onSignal(['SIGINT', 'SIGTERM'], () => {
          quiet()
          resolve()
        })
      })
      const thread = new GatewayThread(config)
      try {
        out.say('say.gateway', { url: await thread.started })
        await asked
      } finally {
        await thread.close()
      }
    },
  )
  gateway.options.find((option) => option.long === '--config')!.makeOptionMandatory()
}
