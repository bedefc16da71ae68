// Needs: time
// Seeds that have found a bug in the product. A change of the code can change what a seed draws, so a bug also gets a
// test of its own.
import t from 'tap'
import { runSeed } from '../src/index.ts'

t.setTimeout(800_000)

const seeds = [
  5, 9, 18, 26, 40, 45, 128, 189, 258, 883, 1071, 1224, 2172, 2351, 2402, 2891, 2937, 3034, 3926, 4000, 5004,
  5012, 5090, 5100, 5117, 10652, 10722, 25994, 30183, 40354, 60302, 60738, 60871, 100085, 100173, 200230,
  400582, 401404, 430421, 440108, 452885, 453601, 471178, 242780208, 242780210, 1679363906,
]

for (const seed of seeds) {
  await t.test(`seed ${seed} breaks no rule`, async (t) => {
    t.equal((await runSeed({ seed })).failure, undefined)
  })
}
