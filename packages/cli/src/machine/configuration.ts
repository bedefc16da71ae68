import { parseAddress } from '@tranca/client/internal'
import type { Config } from '@tranca/node'
import { readAddress } from '@tranca/protocol'
import { formatAddress } from '@tranca/protocol/internal'
import { type Document, isSeq, parse, parseDocument } from 'yaml'

export const PORTS = { client: 5555, peer: 5655, admin: 5755, join: 5855 } as const

/** What an administrator has declared of a member. An empty place and `false` take a declaration back. */
export interface Declared {
  readonly place?: string | undefined
  readonly witness?: boolean | undefined
}

/** The same without the fields that have no value. */
export function declaredOf({ place, witness }: Declared): { place?: string; witness?: boolean } {
  return { ...(place !== undefined && { place }), ...(witness !== undefined && { witness }) }
}

export interface MemberLocation {
  readonly id: number
  readonly name: string
  /** Host name or IP address, without a port. */
  readonly host: string
}

export function addressOf(host: string, port: number): string {
  return formatAddress({ host, port })
}

/** Host and port of an address from a configuration that was checked. The host may stand for all addresses. */
export function listenerOf(address: string): { host: string; port: number } {
  const read = readAddress(address, { listen: true })
  if (typeof read === 'string') throw new RangeError(`${address}: expected ${read}`)
  return read
}

/**
 * The settings of a new cluster as an administrator reads them. The plan fills in the member. Paths of certificates are
 * relative to the file's folder.
 */
export function newConfiguration(cluster: string, isSecure: boolean): Document {
  const lines = [
    '# Written by tranca init. All fields: docs/configuration.md.',
    `cluster: ${plain(cluster)}`,
    'id: 0',
    'data: data',
    'members: []',
    'listen:',
    `  admin: 127.0.0.1:${PORTS.admin}`,
    ...(isSecure
      ? ['tls:', '  ca: ca.crt', '  cert: node.crt', '  key: node.key']
      : ['# Anybody who reaches these ports may do anything: only in a separate network.', 'insecure: true']),
    '# Once a day, the last 14. To copy each one elsewhere, set backup.command: docs/backup-copies.md.',
    'backup:',
    '  directory: backup',
  ]
  return parseDocument(lines.join('\n'))
}

/**
 * The configuration of a member that has begun, with one more member. A member that names only itself would found a new
 * cluster if its disk were lost, and issue the same numbers again: so it asks the others first. One that has not begun yet
 * would wait for them.
 */
export function withMember(
  text: string,
  { id: self, members }: { readonly id: number; readonly members: readonly { id: number; peer: string }[] },
  { host, id, name }: MemberLocation,
): string {
  const [peer, client] = [addressOf(host, PORTS.peer), addressOf(host, PORTS.client)]
  const document = parseDocument(text)
  // The machine had another member before.
  const former = members.findIndex((each) => each.id !== self && each.peer === peer)
  if (former !== -1) document.deleteIn(['members', former])
  const list = document.get('members')
  if (isSeq(list)) list.add(document.createNode({ id, name, peer, client }, { flow: true }))
  return document.toString({ lineWidth: 0 })
}

/** A text that YAML reads as a number or something else needs quotes: a cluster may be called 2026. */
function plain(text: string): string {
  return /^[\w.-]+$/.test(text) && parse(text) === text ? text : JSON.stringify(text)
}

/** A member as the configuration and the cluster name it. */
export interface Member extends Declared {
  readonly id: number
  readonly name: string
  readonly peer: string
  readonly client: string
}

export function memberAt({ host, id, name, ...rest }: MemberLocation & Declared): Member {
  return {
    id,
    name,
    peer: addressOf(host, PORTS.peer),
    client: addressOf(host, PORTS.client),
    ...declaredOf(rest),
  }
}

/** A member that was added without a token is not in its own list. */
export function ownMemberOf({ id, listen, members }: Config): Member {
  return (
    members.find((member) => member.id === id) ?? {
      id,
      name: `n${id}`,
      peer: listen.peer!,
      client: listen.client!,
    }
  )
}

/** The same member on another machine, with the same ports. */
export function movedTo(host: string, { client, id, name, peer, ...rest }: Member): Member {
  const move = (address: string) => addressOf(host, parseAddress(address).port)
  return { id, name, peer: move(peer), client: move(client), ...declaredOf(rest) }
}

/** Replaces the list of members. A member whose address stays keeps its other paths. */
export function setMembers(document: Document, members: readonly Member[]): void {
  const before =
    (document.toJS() as { members?: (Declared & { id: number; peer: string | string[] })[] }).members ?? []
  const entries = members.map(({ client, id, name, peer, ...rest }) => {
    const { place, witness } = { ...before.find((each) => each.id === id), ...declaredOf(rest) }
    const declared = { ...(place && { place }), ...(witness && { witness }) }
    const paths = before.find((each) => each.id === id && [each.peer].flat()[0] === peer)?.peer
    return document.createNode({ id, name, peer: paths ?? peer, client, ...declared }, { flow: true })
  })
  document.set('members', document.createNode(entries))
}
