import { execFileSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { type Manual, trySample } from '@tranca/tool/last-manual'
import t from 'tap'

const exampleOf = (manual: Manual) =>
  /```js\n(.*?)```.*?\$ node example\.mjs\n(.*?)```/s.exec(manual('packages/raft-ts/README.md'))?.slice(1)

await trySample(t, 'raft-ts-readme', exampleOf, async (t, [program = '', output]) => {
  // Inside of the package, so that its own name can be imported.
  const file = fileURLToPath(new URL('readme-example.mjs', import.meta.url))
  writeFileSync(file, program)
  t.teardown(() => rmSync(file))
  t.equal(execFileSync(process.execPath, [file], { encoding: 'utf8' }), output)
})
