/** `npm run release`: every package of one version, in one folder. See docs/install.md. */
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { makeFolder, runTool, UsageError } from '@tranca/tool'
import { npm } from './command.ts'
import { makeParts, missingTools, type PartName, parts } from './parts.ts'
import { recordRelease } from './record.ts'
import { checkNewVersion, setVersion, strayVersions } from './version.ts'

const home = join(import.meta.dirname, '../../../../..')
const all = Object.keys(parts) as PartName[]
const usage = `npm run release -- [--new-version X.Y.Z] [--out FOLDER] [PART...]
  Makes the files of a release. It does not publish, commit or tag.
  --new-version X.Y.Z   first write this version into the sources and docs, and record its feature level
  --out FOLDER          default: .tranca/release
  PART                  default: ${all.join(' ')}

npm run release -- --check [CHECK...]
  Runs each check once on the last commit, with a new seed. After a fix, it runs
  the checks of CI, those that have failed, and those of the changed folders.
  It needs root. .ci/run --list names the checks.`

function partNamed(name: string): PartName {
  if (Object.hasOwn(parts, name)) return name as PartName
  throw new UsageError(`part ${JSON.stringify(name)}: expected one of ${all.join(', ')}`)
}

const loadChecks = () => import(pathToFileURL(join(home, 'scripts/checks/main.mjs')).href)

await runTool({
  name: 'release',
  usage,
  options: { out: { type: 'string' }, 'new-version': { type: 'string' }, check: { type: 'boolean' } },
  takesNames: true,
  async run({ out, 'new-version': version, check }, names) {
    if (check) {
      if (out !== undefined || version !== undefined)
        throw new UsageError('--check: not with --out or --new-version')
      return (await loadChecks()).checkRelease(names)
    }
    const wanted = names.length === 0 ? all : [...new Set(names.map(partNamed))]
    if (version !== undefined) checkNewVersion(home, version)
    const target = resolve(out ?? join(home, '.tranca/release'))
    makeFolder('--out', target)
    const missing = missingTools(home, wanted)
    if (missing.length > 0) {
      for (const line of missing) console.error(`release: ${line}`)
      console.error('Install what is missing, or name the parts to make: npm run release -- npm')
      return 69
    }
    if (version !== undefined) {
      console.error(`Setting the version to ${version}, and building again`)
      setVersion(home, version)
      npm(['install'], home)
      npm(['run', 'build'], home)
      console.error('Recording the feature level')
      recordRelease(home)
    }
    const strays = strayVersions(home)
    for (const line of strays) console.error(`release: ${line}`)
    if (strays.length > 0) return 1
    await makeParts(home, target, wanted)
    if (names.length === 0) {
      const { renewManualCopy } = await import('./last-manual/copy.ts')
      const said = await renewManualCopy(home, (await loadChecks()).hasPassedAll)
      if (said !== undefined) console.error(said)
    }
    return 0
  },
})
