import { DeadlineError, type EmergencyOptions } from '@tranca/client'
import type { GateConfig } from '@tranca/gateway'
import { FileError, readPem } from '@tranca/tool/saved-file'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { usage } from '../errors.ts'

/** The TTL of the gate's session: longer than an election, and short enough to free the units of a gate that died. */
const TTL_MS = 30_000

/** Returns the gate's options for emergency mode. `file` is the emergency key's path, from `TRANCA_EMERGENCY`. */
function emergencyOf({ license }: GateConfig, file: string | undefined): EmergencyOptions | undefined {
  if (!file || license === undefined) return undefined
  return { file, vendorPublicKey: readPem(license.vendorPublicKey), installationId: license.installationId }
}

export function addGate(kit: Kit, program: Command): void {
  const gate = leaf(
    kit,
    program,
    {
      name: 'gate',
      help: 'help.gate',
      options: [['-c, --config <file>', 'option.gateConfig']],
      shared: 'namespace',
      examples: [
        'tranca gate --config gate.yml',
        'tranca gate -c gate.yml --namespace erp',
        'tranca gate -c gate.yml -a 10.0.0.1:5555,10.0.0.2:5555',
      ],
      exits: ['ok', 'usage', 'timeout', 'internal'],
    },
    async (context, options: { config: string }) => {
      const { io, out } = context
      const { loadGateConfig, openGate } = await import('@tranca/gateway')
      let config: ReturnType<typeof loadGateConfig>
      try {
        config = loadGateConfig(options.config)
      } catch (error) {
        throw error instanceof FileError ? error : usage((error as Error).message)
      }
      const asked = new Promise<void>((resolve) => {
        const quiet = io.onSignal(['SIGINT', 'SIGTERM'], () => {
          quiet()
          resolve()
        })
      })
      const { addresses, client, namespace, network, timeoutMs } = context
      const file = io.env.TRANCA_EMERGENCY
      if (file && config.license === undefined) out.warn('say.gateNoVendorKey', { config: options.config })
      const emergency = emergencyOf(config, file)
      const running = await openGate({
        config,
        cluster: { ...network, addresses, client, namespace, ttlMs: TTL_MS, emergency },
        startMs: timeoutMs,
        log: (line) => io.stderr.write(`${line}\n`),
      }).catch(async (error: unknown) => {
        throw error instanceof DeadlineError ? await context.whyNobody(error) : error
      })
      try {
        out.say('say.gate', { url: running.url, paths: config.uris.map(({ path }) => path).join(', ') })
        await asked
      } finally {
        await running.close()
      }
    },
  )
  gate.options.find((option) => option.long === '--config')!.makeOptionMandatory()
}
