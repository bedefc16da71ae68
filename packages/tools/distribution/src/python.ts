import { copyFileSync, cpSync, readdirSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { MissingToolError, output, succeeds } from './command.ts'
import type { Job } from './job.ts'
import { epochOf } from './release.ts'
import { sourceFiles } from './source-files.ts'

/** A Python that builds wheels without an index. The one on the PATH may not see the system's packages. */
export function findPython(): string {
  const test = "import setuptools; setuptools.Distribution().get_command_class('bdist_wheel'); import pip"
  const python = ['python3', '/usr/bin/python3'].find((each) => succeeds(each, ['-c', test]))
  if (python !== undefined) return python
  throw new MissingToolError('needs Python with pip, setuptools and wheel (Debian: python3-pip)')
}

/** A wheel for each Python project of the repository. */
export function makeWheels({ home, target, work }: Job): string[] {
  const projects = sourceFiles(home, ['pyproject.toml']).map((file, at) => {
    // setuptools writes into the project's folder, and packs what an earlier build left there.
    const copy = join(work, `project-${at}`)
    for (const source of sourceFiles(home, [dirname(file)])) {
      cpSync(join(home, source), join(copy, relative(dirname(file), source)))
    }
    copyFileSync(join(home, 'LICENSE'), join(copy, 'LICENSE'))
    return copy
  })
  const wheels = join(work, 'wheels')
  const offline = ['--no-deps', '--no-build-isolation', '--no-index', '--no-cache-dir']
  output(findPython(), ['-m', 'pip', 'wheel', ...offline, '--wheel-dir', wheels, ...projects], work, {
    ...process.env,
    SOURCE_DATE_EPOCH: `${epochOf(home)}`,
  })
  cpSync(wheels, target, { recursive: true })
  return readdirSync(wheels).sort()
}
