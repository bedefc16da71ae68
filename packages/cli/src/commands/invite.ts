import { resolve } from 'node:path'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { INSTALLED } from '../installed.ts'

export function addInvite(kit: Kit, member: Command): void {
  const command = leaf(
    kit,
    member,
    {
      name: 'invite',
      help: 'help.member.invite',
      args: [['<members...>', 'argument.invited']],
      options: [['--dir <folder>', 'option.initDir', INSTALLED.config]],
      shared: 'output',
      examples: [
        'tranca member invite n2',
        'tranca member invite n2=10.0.0.12',
        'tranca member invite n4=10.0.0.4 n5=10.0.0.5',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: { dir?: string; serve?: boolean }, words: readonly string[]) => {
      const folder = resolve(options.dir ?? INSTALLED.config)
      if (options.serve) {
        const { JoinEndpoint } = await import('../machine/join/endpoint.ts')
        return new JoinEndpoint(context, folder).serve(words[0]!)
      }
      const { invite, showInvitations, wantedOf } = await import('../machine/join/invite.ts')
      const invitations = await invite(context, folder, wantedOf(context, words))
      context.out.data(invitations, () => showInvitations(context, invitations))
    },
  )
  // `--serve` is hidden. With it, the command starts a copy of itself that waits for the joining machines.
  command.addOption(command.createOption('--serve', kit.texts.get('option.inviteServe')).hideHelp())
}
