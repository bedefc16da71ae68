import { setImmediate } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import t from 'tap'
import { EntryTail } from '../src/entry-tail.ts'
import { entriesOf } from './kit.ts'

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

t.test('the log in memory keeps no data of a compacted entry alive', async (t) => {
  const tail = new EntryTail()
  tail.append(entriesOf(1, 100, 1, 1_000))
  const data = tail.slice(1, 101).map((entry) => new WeakRef(entry.data))
  tail.compact(60, { bytes: 0, entries: 0 })
  // A WeakRef keeps its target alive until the current task ends, so wait for the next task before collecting garbage.
  await setImmediate()
  collectGarbage()
  const retained = data.reduce((sum, one) => sum + (one.deref()?.length ?? 0), 0)
  const kept = tail.slice(61, 101).reduce((sum, entry) => sum + entry.data.length, 0)
  t.equal(retained, kept)
})
