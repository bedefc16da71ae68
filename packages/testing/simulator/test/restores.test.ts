// Needs: time
import { featureLevel } from '@tranca/protocol'
import t from 'tap'
import { restoreAndFail, restoreFaults } from '../src/faults/restores.ts'
import { calmCluster } from './scene/calm-cluster.ts'

for (const fault of restoreFaults) {
  await t.test(`after a restore and ${fault}, no number comes twice and no token goes back`, async (t) => {
    for (const [seed, options] of [
      [1, { size: 3 }],
      [2, { size: 3, featureLevel: featureLevel - 1 }],
      [3, { size: 5, featureLevel: featureLevel - 1 }],
    ] as const) {
      const scene = await calmCluster(seed, options)
      t.equal(await restoreAndFail(scene, fault, scene.random), undefined, `seed ${seed}`)
    }
  })
}
