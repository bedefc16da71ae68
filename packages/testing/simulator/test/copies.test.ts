// Needs: time
import t from 'tap'
import { bringBackCopies } from '../src/copies.ts'
import { calmCluster } from './scene/calm-cluster.ts'

// With these seeds, the member with the last copy becomes the leader while it doubts another one.
for (const seed of [51, 63, 119]) {
  await t.test(`copies made one after the other serve, and all are healthy (seed ${seed})`, async (t) => {
    const { world, cluster, random } = await calmCluster(seed)
    t.equal(await bringBackCopies(world, cluster, random), undefined)
  })
}
