import { connect, type Grant, type Owner, openAdmin, RefusedError } from '@tranca/client'
import type { Ledger } from '@tranca/ledger'
import type { ResultOf } from '@tranca/protocol'
import type { Cluster } from './cluster/cluster.ts'
import { atAnyLevel, clientOptions } from './workload/client-options.ts'
import { namespace } from './workload/namespace.ts'
import { product } from './workload/vendor.ts'
import type { Host } from './world/host.ts'
import type { World } from './world/world.ts'

/** A new client finds a cluster that works. */
export async function lastWord(world: World, cluster: Cluster): Promise<void> {
  const host = world.addHost('last')
  const session = await connect({
    addresses: cluster.clientAddresses,
    namespace,
    ...clientOptions(world, host),
  })
  const owner = session.owner('auditor')
  const held = await owner.lock('last', { waitMs: 1_000, ...atAnyLevel })
  await owner.reserveCode('last')
  // Units of clients that died come back with the end of their sessions.
  const license = await licenseOf(owner, host)
  await license.release()
  await held.release()
  await session.close()
}

/** A member without a hardlock may lead for a moment, until one that has one is there again. */
async function licenseOf(owner: Owner, host: Host): Promise<Grant> {
  for (;;) {
    try {
      return await owner.license(product.slaves, { user: 'auditor', waitMs: 30_000 })
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== 'noHardlock') throw error
      await new Promise<void>((resolve) => host.after(100, resolve))
    }
  }
}

/**
 * What the manual asks of a person: an older copy took part, and a member that remembers more accepts nothing any more. Its
 * directory is set aside, and it rejoins.
 */
export async function settleDoubts(world: World, { present, clientAddresses }: Cluster): Promise<void> {
  if (present.every(({ wasCopied }) => !wasCopied)) return
  const admin = openAdmin(clientAddresses, clientOptions(world, world.addHost('administrator')))
  for (const member of present) {
    const doubt = await admin.ask(member.address.client, 'health').then(
      ({ health }) => health.problems?.find(({ code }) => code === 'lostEntries'),
      () => undefined,
    )
    if (doubt !== undefined) member.setAside(doubt.text)
  }
  await admin.close()
}

/** At rest all ledgers are the same. @returns one of them */
export function compareRows(world: World, cluster: Cluster): Ledger {
  const [first, ...others] = cluster.present
  const rows = first!.rows()
  for (const other of others) {
    const theirs = other.rows()
    if (theirs.length === rows.length && rows.every((row, at) => row === theirs[at])) continue
    const odd = rows.find((row) => !theirs.includes(row)) ?? theirs.find((row) => !rows.includes(row))
    world.complain('rest', `the ledgers of ${first!.name} and ${other.name} differ, for example in ${odd}`)
  }
  const { ledger } = first!.replica!
  ledger.checkInvariants()
  return ledger
}

/** All sequences of the clients, each with its one counter. */
export function sequencesOf(ledger: Ledger): ResultOf<'sequence.get'>[] {
  const listed = ledger.query({ op: 'sequence.list', namespace, prefix: '', limit: 100 })
  const { sequences } = listed.ok ? (listed.value as ResultOf<'sequence.list'>) : { sequences: [] }
  return sequences.flatMap(({ name, scope }) => {
    const got = ledger.query({ op: 'sequence.get', namespace, name, scope })
    return got.ok ? [got.value as ResultOf<'sequence.get'>] : []
  })
}
