import { personRoles } from '@tranca/protocol'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { usage } from '../errors.ts'
import { newHash } from '../new-password.ts'
import { wrongRole } from './role-option.ts'
import { addUserTest } from './user-test.ts'

/** Adds `tranca user`, which manages the people who sign in to the monitor with a name and a password. */
export function addUser(kit: Kit, program: Command): void {
  const user = group(kit, program, 'user', 'help.user')
  leaf(
    kit,
    user,
    {
      name: 'list',
      help: 'help.user.list',
      shared: 'nodes',
      examples: ['tranca user list', 'tranca user list -o json', 'tranca user list --timeout 5s'],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context) => {
      const { out } = context
      const { users } = await context.ask({ op: 'user.list' })
      out.data(users, () => {
        out.table(
          ['name', 'role', 'passwordSet'],
          users.map(({ name, role, passwordMs }) => [name, role, formatMoment(passwordMs)]),
        )
      })
    },
  )
  leaf(
    kit,
    user,
    {
      name: 'add',
      help: 'help.user.add',
      args: [['<name>', 'argument.person']],
      options: [
        ['--role <role>', 'option.personRole'],
        ['--password-file <file>', 'option.passwordFile'],
      ],
      shared: 'namespace',
      examples: [
        'tranca user add marina.luz --role keyUser',
        'tranca user add auditoria --role monitor --password-file password.txt',
        'tranca user add ti --role admin',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: { role?: string; passwordFile?: string }, name: string) => {
      const role = personRoles.find((each) => each === options.role)
      if (role === undefined) throw wrongRole(options.role, personRoles)
      const mustBeNew = async () => {
        if (await roleOf(context, name)) throw usage(context.texts.get('say.userExists', { name }))
      }
      await mustBeNew()
      const { DIRECTORY_PREFIX: prefix } = await import('@tranca/monitor/internal/directory')
      if (name.startsWith(prefix)) throw usage(context.texts.get('say.userOfDirectory', { name, prefix }))
      const password = await newHash(context, options.passwordFile)
      await mustBeNew()
      await context.withSession((session) =>
        session.request({ op: 'user.set', name, role, password, seen: 'none' }),
      )
      const { auth, tls } = context.network
      if (auth !== undefined && tls === undefined) context.out.warn('say.userNeedsTls', { name, role })
      else context.out.say('say.userAdded', { name, role })
    },
  )
  leaf(
    kit,
    user,
    {
      name: 'passwd',
      help: 'help.user.passwd',
      args: [['<name>', 'argument.person']],
      options: [['--password-file <file>', 'option.passwordFile']],
      shared: 'namespace',
      examples: [
        'tranca user passwd marina.luz',
        'tranca user passwd marina.luz --password-file password.txt',
        'tranca user passwd ti',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, options: { passwordFile?: string }, name: string) => {
      const knownRole = async () => {
        const role = await roleOf(context, name)
        if (role === undefined) throw usage(context.texts.get('say.userUnknown', { name }))
        return role
      }
      await knownRole()
      const password = await newHash(context, options.passwordFile)
      const role = await knownRole()
      await context.withSession((session) =>
        session.request({ op: 'user.set', name, role, password, seen: role }),
      )
      context.out.say('say.passwordSet', { name })
    },
  )
  leaf(
    kit,
    user,
    {
      name: 'remove',
      help: 'help.user.remove',
      args: [['<name>', 'argument.person']],
      shared: 'namespace',
      examples: [
        'tranca user remove marina.luz',
        'tranca user remove marina.luz -o json',
        'tranca user remove ti --timeout 5s',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable'],
    },
    async (context, _options: object, name: string) => {
      const { removed } = await context.withSession((session) => session.request({ op: 'user.remove', name }))
      if (!removed) throw usage(context.texts.get('say.userUnknown', { name }))
      context.out.say('say.userRemoved', { name })
    },
  )
  addUserTest(kit, user)
}

/** Returns the role of a monitor user, or undefined if there is no such user. */
async function roleOf(context: Context, name: string) {
  const { users } = await context.ask({ op: 'user.list' })
  return users.find((one) => one.name === name)?.role
}
