/** `npm run package`: the packages for servers. See ../README.md. */
import { join, resolve } from 'node:path'
import { runTool } from '@tranca/tool'
import { makeParts, missingTools } from './parts.ts'

const home = join(import.meta.dirname, '../../../../..')
const usage = `npm run package -- [--out FOLDER]
  Makes the .deb, the archives for other Linux systems and for Windows, the bill of materials and SHA256SUMS.
  --out FOLDER   default: .tranca/packages`

await runTool({
  name: 'package',
  usage,
  options: { out: { type: 'string' } },
  async run({ out }) {
    const [missing] = missingTools(home, ['server'])
    if (missing !== undefined) {
      console.error(`package: ${missing}`)
      return 69
    }
    await makeParts(home, resolve(out ?? join(home, '.tranca/packages')), ['server'])
    return 0
  },
})
