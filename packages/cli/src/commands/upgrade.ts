import { checkUpgrade, collectUpgradeFacts, diagnose } from '@tranca/health'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import { Exit } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { version } from '../version.ts'
import { examine, show } from './doctor.ts'

export function addUpgrade(kit: Kit, program: Command): void {
  const upgrade = group(kit, program, 'upgrade', 'help.upgrade')
  leaf(
    kit,
    upgrade,
    {
      name: 'check',
      help: 'help.upgrade.check',
      shared: 'nodes',
      examples: [
        'tranca upgrade check',
        'tranca upgrade check -o json',
        'tranca upgrade check && tranca drain n3 --for 1h',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context) => {
      const { featureLevel, levelMin } = await import('@tranca/protocol')
      const facts = await examine(context, collectUpgradeFacts)
      // How the ERP uses licenses and numbers, or that it has no key yet, is no reason against an upgrade.
      // The rules of this release cannot judge a cluster below `levelMin`.
      const relevant = (facts.best.featureLevel < levelMin ? [] : diagnose(facts)).filter(
        ({ code, topic }) => topic === 'cluster' || (topic === 'license' && code !== 'licenseMissing'),
      )
      const findings = [...relevant, ...checkUpgrade(facts, { version, featureLevel })]
      show(context, findings)
      if (findings.some(({ severity }) => severity === 'bad')) throw new Exit(exitCodes.refused)
    },
  )
}
