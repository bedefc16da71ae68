// Each comparison with a feature level gives the code two behaviors, and both must stay correct in all later releases.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join, sep } from 'node:path'
import t from 'tap'
import { home, packageFolders } from './repository.ts'

/**
 * The number of comparisons with a feature level outside `frozen/`. Before you raise it, see whether a refusal or one
 * existing comparison solves your problem, and say in the commit why it does not.
 */
const COMPARISONS = 214

const comparison =
  /(?:[<>]=?|[=!]==) (?:[A-Z_]+_)?LEVEL\b|\b(?:[A-Z_]+_)?LEVEL (?:[<>]=?|[=!]==)|[lL]evel (?:[<>]=?|[=!]==) \d/g

/** The product's source files, by their paths from the root. */
const sources = new Map(
  packageFolders()
    .filter((folder) => !/testing|bench/.test(folder) && existsSync(join(home, folder, 'src')))
    .flatMap((folder) =>
      readdirSync(join(home, folder, 'src'), { recursive: true, encoding: 'utf8' })
        .filter((entry) => /\.tsx?$/.test(entry))
        .map((entry) => `${folder}/src/${entry.replaceAll(sep, '/')}`),
    )
    .map((path) => [path, readFileSync(join(home, path), 'utf8')]),
)

t.test('each switch of the feature level is declared in a levels.ts', async (t) => {
  const declaring = [...sources].filter(([, text]) => /const \w*LEVEL = \d/.test(text))
  // The protocol's feature-level.ts has no switch, but the highest level of this version.
  t.strictSame(declaring.map(([path]) => basename(path)).sort(), [
    'feature-level.ts',
    'levels.ts',
    'levels.ts',
  ])
})

t.test('the number of comparisons with a feature level changes only on purpose', async (t) => {
  const sample =
    'level >= TASK_LEVEL && TASK_LEVEL < core.level || featureLevel === 3 ? { needs: TASK_LEVEL } : level'
  t.equal(sample.match(comparison)?.length, 3)
  const found = [...sources].flatMap(([path, text]) =>
    path.includes('/frozen/') ? [] : (text.match(comparison) ?? []),
  )
  t.equal(found.length, COMPARISONS, 'if the change is intended, write the new number into this test')
})
