import { KitCluster } from '../cluster/kit-cluster.ts'
import { RudeGateways } from '../http/rude-gateways.ts'
import { after } from '../stage.ts'
import type { Read } from './view.ts'

/** A cluster in real time, on which the client of a driver plays programs. */
export interface Ground {
  readonly addresses: readonly string[]
  /** Rules of the protocol that the client broke. */
  readonly complaints: readonly string[]
  readonly read: Read
  /** For a moment, requests are done and their answers are lost. Then all connections break. */
  failover(): void
  /** Ends the sessions behind the backs of their clients, as a long outage does, and breaks all connections. */
  outage(): Promise<void>
  close(): Promise<void>
}

const silenceMs = 20

export async function binaryGround(): Promise<Ground> {
  const cluster = await KitCluster.start()
  cluster.refusesWrongFields = true
  const moveLeader = () => {
    cluster.conduct = () => undefined
    for (const { lines } of cluster.nodes) for (const line of [...lines]) line.cut()
    cluster.lead((cluster.leader! + 1) % cluster.nodes.length)
  }
  return {
    addresses: cluster.addresses,
    complaints: cluster.complaints,
    read: async (request) => cluster.query(request),
    failover: () => {
      cluster.conduct = () => ({ isSilent: true })
      void after(silenceMs).then(moveLeader)
    },
    outage: async () => {
      moveLeader()
      for (const session of cluster.sessions) cluster.expire(session)
    },
    close: () => cluster.close(),
  }
}

/** @param target address of a real gateway */
export async function httpGround(target: string): Promise<Ground> {
  const gateways = await RudeGateways.start(target)
  const endSessions = async () => {
    for (const session of new Set(gateways.arrived.splice(0).map(({ session }) => session))) {
      if (session !== undefined)
        await (await fetch(`${target}/v1/sessions/${session}`, { method: 'DELETE' })).text()
    }
  }
  let faults = 0
  gateways.conduct = () => (faults > 0 ? { cutAt: 0 } : undefined)
  const withoutAnswers = async (fault: () => Promise<void>) => {
    faults++
    await fault()
    faults--
    gateways.cutAll()
  }
  return {
    addresses: gateways.urls,
    complaints: gateways.complaints,
    read: async ({ op, scope = {}, ...fields }) => {
      const parts = Object.entries(scope as object).map(([name, part]) => [`scope.${name}`, part])
      const query = new URLSearchParams({ ...fields, ...Object.fromEntries(parts) })
      const answer = await fetch(`${target}/v1/ops/${op}?${query}`)
      const value: unknown = await answer.json()
      return answer.ok ? value : undefined
    },
    failover: () => void withoutAnswers(() => after(silenceMs)),
    outage: async () => {
      gateways.cutAll()
      // A closed session answers its waits with `canceled`, which no client hears in a true outage.
      await withoutAnswers(endSessions)
    },
    close: async () => {
      await gateways.close()
      // What a failed program has left would count against the next one.
      await endSessions()
    },
  }
}
