// Needs: shared
import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { runScript, scriptsBelow } from './conformance/runner.ts'

const shared = fileURLToPath(new URL('../../../../../shared/raft-conformance', import.meta.url))
const skip = existsSync(shared) ? false : 'no ../shared/raft-conformance beside the project'

await t.test('the shared scripts print what they say', { skip }, async (t) => {
  const scripts = scriptsBelow(shared)
  t.ok(scripts.length > 0)
  for (const path of scripts) t.strictSame(runScript(path), { ok: true }, basename(path))
})
