import { createHash, randomBytes } from 'node:crypto'
import { writeWhole } from '@tranca/certificates'
import type { Command } from 'commander'
import { checkName } from '../certified-members.ts'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { ofToken, tryToRecord } from '../credentials.ts'
import { mustBeNew } from '../given-files.ts'
import { chosenRole } from './role-option.ts'

/** The random bytes of an access token. Nobody can guess that many, so a fast hash is enough to store it. */
const TOKEN_SIZE = 32

export function addToken(kit: Kit, program: Command): void {
  const token = group(kit, program, 'token', 'help.token')
  leaf(
    kit,
    token,
    {
      name: 'new',
      help: 'help.token.new',
      args: [['<name>', 'argument.clientName']],
      options: [
        ['--role <role>', 'option.role'],
        ['--out <file>', 'option.newTokenOut'],
      ],
      shared: 'nodes',
      examples: [
        'tranca token new appserver-1 --role client --out appserver-1.token',
        'tranca token new zabbix --role monitor',
        'tranca token new maria --role admin -o json',
      ],
      exits: ['ok', 'usage'],
    },
    create,
  )
}

async function create(
  context: Context,
  options: { role?: string; out?: string },
  name: string,
): Promise<void> {
  const { out } = context
  checkName('<name>', name)
  const role = chosenRole(options.role)
  const token = `tranca-${randomBytes(TOKEN_SIZE).toString('base64url')}`
  const sha256 = createHash('sha256').update(token).digest('hex')
  if (options.out !== undefined) {
    mustBeNew([options.out])
    writeWhole(options.out, `${token}\n`, 0o600)
  }
  const shown = options.out === undefined ? { token } : { file: options.out }
  const file = options.out ?? context.texts.get('say.tokenFile')
  const recorded = await tryToRecord(context, await ofToken(token, name, role), file)
  out.data({ ...shown, entry: { name, role, sha256 }, recorded }, () => {
    if (options.out === undefined) out.line(token)
    out.raw(`access:\n  tokens:\n    - { name: ${name}, role: ${role}, sha256: ${sha256} }\n`)
    out.say('say.tokenNew')
  })
}
