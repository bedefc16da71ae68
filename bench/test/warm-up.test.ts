import t from 'tap'
import { warmUp } from '../src/measure/warm-up.ts'

async function roundsOf(rateAt: (round: number) => number): Promise<number> {
  let rounds = 0
  await warmUp(1, async () => ({ perSecond: rateAt(rounds++) }))
  return rounds
}

t.test('a row waits until its rate has stopped rising', async (t) => {
  t.equal(await roundsOf(() => 1_000), 6)
  const rising = (round: number) => Math.min(1_000 + 200 * round, 3_000)
  t.equal(await roundsOf(rising), 15)
  t.equal(
    await roundsOf((round) => (round === 5 ? 1_200 : rising(round))),
    15,
    'one slow round is no plateau',
  )
  await t.rejects(
    roundsOf((round) => 1.1 ** round),
    /still rises/,
  )
})
