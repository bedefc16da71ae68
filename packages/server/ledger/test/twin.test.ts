// Two members apply the same random commands, and one of them starts again and again from its checkpoint. They must stay equal.
import * as protocol from '@tranca/protocol'
import { Random, testSeed } from '@tranca/tool/random'
import t from 'tap'
import { Ledger } from '../src/index.ts'
import { commandsOf, type Theme, themes } from './random-logs/generator.ts'
import { playTwins } from './random-logs/twin.ts'

const ENTRIES = 200
/** Further logs are played only while some command has not succeeded. */
const LOGS_MIN = Number(process.env.TRANCA_RUNS ?? Object.keys(themes).length)
const LOGS_MAX = LOGS_MIN + 40

await t.test('a member that restarts has the answers, events and rows of one that does not', async (t) => {
  const random = new Random(testSeed())
  const { featureLevel } = protocol
  const wanted = new Set(commandsOf(protocol, featureLevel).map(({ name }) => name))
  const themeList = Object.keys(themes) as Theme[]
  for (let count = 0; count < LOGS_MIN || (wanted.size > 0 && count < LOGS_MAX); count++) {
    const theme = count < LOGS_MIN ? themeList[count % themeList.length]! : 'everything'
    const level = featureLevel - Number(random.chance(0.15))
    const plan = { seed: random.below(2 ** 32), theme, entries: ENTRIES, level, wanted }
    for (const name of playTwins({ Ledger, protocol }, plan)) wanted.delete(name)
  }
  t.strictSame([...wanted], [], 'every command has succeeded; random-logs/generator.ts says how to help one')
})
