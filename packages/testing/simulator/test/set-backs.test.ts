// Needs: time
import { testSeeds } from '@tranca/tool/random'
import t from 'tap'
import { setBackAndGoOn, setBackFaults } from '../src/faults/set-backs.ts'
import { calmCluster } from './scene/calm-cluster.ts'

// In each case, the member that remembers most is elected before it knows that a majority has lost data.
for (const [name, seed, size, cutMs] of [
  ['it has only answers from some of the copies', 1_680_534_702, 5, 0],
  ['it has not met one of the copies', 23, 3, 5_000],
  ['another intact member has cleared its suspicion of a copy', 18, 5, 5_000],
] as const) {
  await t.test(`a new leader holds the numbers although ${name}`, async (t) => {
    const scene = await calmCluster(seed, { size })
    t.equal(await setBackAndGoOn(scene, 'lostRoom', scene.random, cutMs), undefined)
  })
}

for (const fault of setBackFaults) {
  await t.test(
    `${fault}: no number comes twice, no token goes back, and one loss is held once`,
    async (t) => {
      for (const seed of testSeeds(3)) {
        const scene = await calmCluster(seed, { size: seed % 3 === 0 ? 5 : 3 })
        t.equal(await setBackAndGoOn(scene, fault, scene.random), undefined, `seed ${seed}`)
      }
    },
  )
}
