import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { complaint } from '../errors.ts'
import { INSTALLED } from '../installed.ts'
import { type Parts, partsOfCluster, partsOfMachine, writeBundle } from '../support/bundle.ts'

export function addSupportBundle(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'support-bundle',
      help: 'help.supportBundle',
      options: [
        ['--out <file>', 'option.out'],
        ['-c, --config <file>', 'option.config', INSTALLED.node],
      ],
      shared: 'nodes',
      examples: [
        'tranca support-bundle',
        'tranca support-bundle --out monday.tar.gz',
        'tranca support-bundle -c n1.yml --addresses 10.0.0.1:5555',
      ],
      exits: ['ok', 'usage'],
    },
    async (context, options: { out?: string; config?: string }) => {
      const nowMs = context.io.now()
      const moment = new Date(nowMs).toISOString().slice(0, 16).replace(/[-:]/g, '')
      const file = resolve(options.out ?? `tranca-support-${moment}.tar.gz`)
      if (existsSync(file)) throw complaint('notNewFile', { file })
      // Write the support bundle even if the cluster does not answer, because it is needed most then.
      const ofCluster = await context
        .withAdmin((admin) => partsOfCluster(admin, nowMs, context.texts))
        .catch((error: unknown): Parts => ({ 'doctor.txt': String(error) }))
      const parts = {
        ...ofCluster,
        ...(await partsOfMachine(options.config ?? INSTALLED.node)),
      }
      await writeBundle(file, parts)
      const names = Object.keys(parts)
      context.out.data({ file, parts: names }, () =>
        context.out.say('say.supportBundle', { file, parts: names.join(', ') }),
      )
    },
  )
}
