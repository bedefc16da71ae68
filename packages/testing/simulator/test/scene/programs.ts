import { Connector, openAdmin } from '@tranca/client'
import { type ProgramStage, play, playNested, searchNested, searchPrograms } from '@tranca/client-kit'
import { keyFile, product } from '../../src/workload/vendor.ts'
import type { Host } from '../../src/world/host.ts'
import { Outage } from './outage.ts'
import { ProgramDriver } from './program-driver.ts'

const ttlMs = 10_000
/** A cluster serves so many programs, because its start costs more than one of them. */
const programsPerCluster = 50
/** This key has two units of the product `full`. */
const keySerial = 5

/** A cluster in virtual time, on which the TypeScript client plays generated programs. */
class ProgramScene extends Outage {
  played = 0
  readonly #hosts = new Map<string, Host>()
  readonly #clock = this.world.addHost('kit')

  async start(): Promise<void> {
    await this.ready()
    const { addresses, namespace: _, ttlMs: __, ...options } = this.optionsOf(this.#clock)
    const admin = openAdmin(addresses, options)
    await this.awaits('the key', admin.request({ op: 'key.install', file: keyFile(keySerial) }))
    await this.awaits('the end of the administrator', admin.close())
  }

  async play(player: (stage: ProgramStage) => Promise<void>): Promise<void> {
    let isOver = false
    const played = player(this.#stageOf(`program-${++this.played}`))
    const end = () => {
      isOver = true
    }
    played.then(end, end)
    await this.world.schedule.run(() => isOver)
    return played
  }

  /** Whether another program can begin here: what a failed one has left behind ends with its sessions. */
  isFit(): Promise<boolean> {
    const isEmpty = () => this.cluster.isWhole && [...this.ledger.sessions.liveSessions()].length === 0
    return this.played < programsPerCluster
      ? this.reach(4 * ttlMs, () => this.world.violation === undefined && isEmpty())
      : Promise.resolve(false)
  }

  #stageOf(namespace: string): ProgramStage {
    const { cluster, world } = this
    const pause = (ms: number) => this.pause(this.#clock, ms)
    const whenWhole = async () => {
      while (!cluster.isWhole) await pause(ttlMs / 2)
    }
    return {
      ask: new ProgramDriver((client, emergency) => this.#connect(namespace, client, emergency)).ask,
      read: async (request) => {
        const answer = cluster.leader?.replica?.ledger.query(request as never)
        return answer?.ok ? answer.value : undefined
      },
      namespace,
      product: product.full,
      patienceMs: 4 * ttlMs,
      isSimulated: true,
      complaint: () => world.violation?.reason,
      nowMs: () => world.schedule.nowMs,
      pause,
      failover: async () => {
        await whenWhole()
        const leader = cluster.leader!
        leader.crash({ machine: false })
        leader.restartMs = world.schedule.nowMs + 1_000
      },
      outage: async () => this.stop(1.5 * ttlMs),
    }
  }

  #connect(namespace: string, client: string, hasKey: boolean): Connector {
    const host = this.#hosts.get(client) ?? this.world.addHost(client)
    this.#hosts.set(client, host)
    if (hasKey) this.giveKey(host)
    const emergency = hasKey ? { ...this.emergencyOf(host), afterMs: ttlMs } : undefined
    return new Connector({ ...this.optionsOf(host), namespace, ttlMs, patienceMs: 5 * ttlMs, emergency })
  }
}

interface Search {
  readonly seed: number
  readonly runs: number
  readonly shrinkMs?: number
}

/** The report of the first program that fails; undefined if none does. */
export function searchOnSimulator(folder: string, options: Search): Promise<string | undefined> {
  const playOnScene = scenePlayer(folder, options)
  return searchPrograms((program) => {
    const hasFailover = program.steps.some(({ action }) => action.op === 'failover')
    return playOnScene(hasFailover, (stage) => play(program, stage))
  }, options)
}

/** Searches like {@link searchOnSimulator}, but among programs of nested blocks. */
export function searchNestedOnSimulator(folder: string, options: Search): Promise<string | undefined> {
  const playOnScene = scenePlayer(folder, options)
  return searchNested(
    (program) => playOnScene(program.fault?.kind === 'failover', (stage) => playNested(program, stage)),
    { ...options, pace: 'simulated' },
  )
}

/**
 * Returns a function that runs one generated test program on a simulated cluster. The function reuses the cluster of an
 * earlier program if that cluster is still usable.
 */
function scenePlayer(folder: string, { seed }: Search) {
  /** By the number of members. */
  const scenes = new Map<number, ProgramScene>()
  let clusters = 0
  return async (hasFailover: boolean, player: (stage: ProgramStage) => Promise<void>) => {
    // One member costs a third, and answers the same.
    const size = hasFailover ? 3 : 1
    if (!(await scenes.get(size)?.isFit())) {
      scenes.set(
        size,
        new ProgramScene(seed + clusters++, folder, {
          size,
        }),
      )
      await scenes.get(size)!.start()
    }
    await scenes.get(size)!.play(player)
  }
}
