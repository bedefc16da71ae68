import { statSync } from 'node:fs'
import { directoryFindings } from '@tranca/health/internal'
import type { Directory, ServerStatus } from '@tranca/monitor/internal/directory'
import type { Config } from '@tranca/node'
import { printable } from '@tranca/tool'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { findingText } from '../findings.ts'
import { INSTALLED } from '../installed.ts'

const INSTALLED_FILE = INSTALLED.node

/**
 * Adds `user test`, which checks the LDAP directory of a configuration.
 * It needs no running member and no user's password.
 */
export function addUserTest(kit: Kit, user: Command): void {
  leaf(
    kit,
    user,
    {
      name: 'test',
      help: 'help.user.test',
      args: [['[name]', 'argument.person']],
      options: [['-c, --config <file>', 'option.config', INSTALLED_FILE]],
      shared: 'output',
      examples: ['tranca user test', 'tranca user test marina.luz', 'tranca user test -c n1.yml -o json'],
      exits: ['ok', 'refused', 'usage'],
    },
    async ({ out, texts }, { config: file = INSTALLED_FILE }: { config?: string }, name?: string) => {
      const { loadConfig } = await import('@tranca/node')
      const config = loadConfig(file)
      const settings = config.http.directory
      if (settings === undefined) throw usage(texts.get('say.noDirectory', { config: file }))
      const { Directory } = await import('@tranca/monitor/internal/directory')
      const directory = new Directory(settings)
      const foreign = foreignFile(config)
      const checked = (await directory.check()).map((server) =>
        server.trouble === undefined ? { ...server, ...foreign } : server,
      )
      const isUsable = checked.some(({ trouble }) => trouble === undefined || trouble === 'groupMissing')
      const asked: ServerStatus[] = []
      directory.onAsked = (server) => asked.push(server)
      const person =
        name !== undefined && isUsable
          ? await lookUp(directory, name).catch((error: unknown) => {
              if (asked.at(-1)?.trouble === undefined) throw error
              return undefined
            })
          : undefined
      const servers = checked.map(
        (one) => asked.find(({ url, trouble }) => url === one.url && trouble) ?? one,
      )
      const member = config.members.find(({ id }) => id === config.id)?.name ?? `n${config.id}`
      out.data({ servers, person }, () => {
        const findings = directoryFindings([{ name: member, servers }])
        for (const line of new Set(findings.map((finding) => findingText(finding, texts)))) out.line(line)
        if (person === undefined) return
        const { result, dn = '', role = '' } = person
        out.say(`say.directory.${result}`, { dn: printable(dn), name: printable(person.name), role })
      })
      const isGood =
        servers.every(({ trouble }) => trouble === undefined) && (person?.result ?? 'role') === 'role'
      if (!isGood) throw new Exit(exitCodes.refused)
    },
  )
}

interface Person {
  readonly result: 'role' | 'nobody' | 'ambiguousName' | 'noGroup' | 'accountDisabled'
  readonly name: string
  readonly dn?: string
  readonly role?: string | undefined
}

async function lookUp(directory: Directory, typed: string): Promise<Person> {
  const { DIRECTORY_PREFIX, withoutPrefix } = await import('@tranca/monitor/internal/directory')
  const found = await directory.lookUp(withoutPrefix(typed))
  if (typeof found === 'string') return { result: found, name: typed }
  const { dn, role, isDisabled } = found
  const result = isDisabled ? 'accountDisabled' : role === undefined ? 'noGroup' : 'role'
  return { result, name: DIRECTORY_PREFIX + found.name, dn, role }
}

/**
 * Returns a trouble if the member's user cannot read the LDAP password file or CA file.
 * Root, who runs this check, can read them, and would not notice.
 */
function foreignFile({ data, http }: Config): Omit<ServerStatus, 'url'> | undefined {
  const statOf = (path: string | undefined) => path && statSync(path, { throwIfNoEntry: false })
  const owner = process.getuid?.() === 0 && statOf(data)
  if (!owner || owner.uid === 0) return undefined
  const files = { passwordFile: http.directory?.bindPasswordFile, caFile: http.directory?.ca }
  for (const [trouble, path] of Object.entries(files)) {
    const file = statOf(path)
    const bit = !file ? 0 : file.uid === owner.uid ? 0o400 : file.gid === owner.gid ? 0o040 : 0o004
    if (file && (file.mode & bit) === 0) return { trouble, detail: 'file.notPermitted' }
  }
  return undefined
}
