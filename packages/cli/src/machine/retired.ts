import { type Admin, TrancaError } from '@tranca/client'
import type { Facts, Finding } from '@tranca/health'
import type { Config } from '@tranca/node'
import { readText } from '@tranca/tool/saved-file'
import { parse } from 'yaml'
import type { Context } from '../context.ts'
import { installedConfigFile, installedConnection } from '../installed.ts'

/** The timeout of the check for a replaced machine. It is short, so that a failing leader delays no alarm. */
const TIMEOUT_MS = 2_000

type OwnMember = Pick<Config, 'cluster' | 'id' | 'generation'>

/** Returns a finding if another machine has taken over this machine's member. Without a leader, it returns none. */
export async function retirementOf(
  own: OwnMember,
  admin: Admin,
  facts: Pick<Facts, 'best' | 'isLed'> | undefined,
): Promise<Finding | undefined> {
  if (!facts?.isLed || facts.best.cluster !== own.cluster) return undefined
  try {
    const { members } = await admin.request({ op: 'member.list' }, { deadlineMs: TIMEOUT_MS })
    const heir = members.find(({ generation = 0, id }) => id === own.id && generation > (own.generation ?? 0))
    return heir && { severity: 'bad', code: 'machineRetired', values: { name: heir.name, peer: heir.peer } }
  } catch (error) {
    if (error instanceof TrancaError) return undefined
    throw error
  }
}

/** Returns a finding if this machine's member was replaced, provided that the command talks to its cluster. */
export async function ownRetirement(context: Context, facts: Facts): Promise<Finding | undefined> {
  const own = installedMember(context)
  return own && context.withAdmin((admin) => retirementOf(own, admin, facts))
}

function installedMember({ addresses, io }: Context): OwnMember | undefined {
  if (installedConnection(io.env)?.addresses.join() !== addresses.join()) return undefined
  try {
    const { cluster, generation, id } = parse(readText(installedConfigFile(io.env)))
    return { cluster, generation, id }
  } catch {
    // An administrator's workstation has a connection.json, but no node.yml.
    return undefined
  }
}
