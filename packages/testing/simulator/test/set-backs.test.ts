// Needs: time
import t from 'tap'
import { setBackAndGoOn, setBackFaults } from '../src/faults/set-backs.ts'
import { calmCluster } from './scene/calm-cluster.ts'

const seeds = Number(process.env.TRANCA_SEEDS ?? 3)

for (const fault of setBackFaults) {
  await t.test(
    `${fault}: no number comes twice, no token goes back, and one loss is held once`,
    async (t) => {
      for (let seed = 1; seed <= seeds; seed++) {
        const scene = await calmCluster(seed, { size: seed % 3 === 0 ? 5 : 3 })
        t.equal(await setBackAndGoOn(scene, fault, scene.random), undefined, `seed ${seed}`)
      }
    },
  )
}
