import type { Dongle, DongleState } from '../world/dongles.ts'
import { type Fault, later, type Stage } from './fault.ts'

/** What becomes of a dongle for a while; by the end something else may have happened to it. */
function trouble(
  name: string,
  strike: (stage: Stage) => Partial<DongleState>,
  end: (dongle: Dongle) => Partial<DongleState>,
): Fault {
  return {
    name,
    strike(stage) {
      const { cluster, random } = stage
      const { dongles } = cluster
      if (dongles === undefined) return undefined
      const leaders = dongles.all.find(
        ({ state }) => state.at !== undefined && state.at === cluster.leader?.id,
      )
      const dongle = leaders !== undefined && random.chance(0.5) ? leaders : random.pick(dongles.all)
      dongles.change(dongle, strike(stage))
      const ms = random.exponential(random.pick([300, 4_000, 20_000]))
      later(stage, ms, () => dongles.change(dongle, end(dongle)))
      return `${dongle.serial} for ${Math.round(ms)} ms`
    },
  }
}

const back = ({ home }: Dongle) => ({ at: home })

const pull = trouble('pull a dongle', () => ({ at: undefined }), back)

/** To the machine of another member, which may have one already. */
const carry = trouble(
  'carry a dongle',
  ({ cluster, random }) => ({ at: random.pick(cluster.present).id }),
  back,
)

const hang = trouble(
  'a dongle hangs',
  () => ({ hangs: true }),
  () => ({ hangs: false }),
)

const slowDongle = trouble(
  'a slow dongle',
  ({ random }) => ({ answerMs: random.between(300, 2_900) }),
  () => ({ answerMs: 20 }),
)

const strange = trouble(
  "another customer's dongle",
  () => ({ isStrange: true }),
  () => ({ isStrange: false }),
)

const pullAll: Fault = {
  name: 'pull all dongles',
  strike(stage) {
    const { dongles } = stage.cluster
    if (dongles === undefined) return undefined
    for (const dongle of dongles.all) dongles.change(dongle, { at: undefined })
    later(stage, stage.random.exponential(5_000), () => dongles.heal())
    return `${dongles.all.length}`
  },
}

/** An altered program: it leads, and says that it has a hardlock, whether it has one or not. */
const lie: Fault = {
  name: 'a leader says that it has a hardlock',
  strike({ cluster }) {
    const { leader } = cluster
    if (cluster.dongles === undefined || leader?.replica === undefined) return undefined
    leader.replica.proposeDuty({ op: 'hardlock.led', isMissing: false, graceMs: 0 })
    return leader.name
  },
}

/** Where the license key asks for hardlocks. */
export const hardlockFaults: readonly Fault[] = [pull, pull, carry, hang, slowDongle, strange, pullAll, lie]
