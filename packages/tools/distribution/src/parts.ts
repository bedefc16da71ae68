import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { MissingToolError, succeeds } from './command.ts'
import { makeContainerImage } from './container.ts'
import { checkSystemFiles } from './container-system.ts'
import { findDotnet, makeNugetPackage } from './dotnet.ts'
import { put } from './image.ts'
import { checkJdk, makeJar } from './java.ts'
import type { Job } from './job.ts'
import { makeNpmPackages } from './npm.ts'
import { makeOdooModule } from './odoo.ts'
import { makeServerPackages, makeVendorPackage } from './package.ts'
import { findPython, makeWheels } from './python.ts'
import { makeReference } from './reference.ts'
import { makeSite } from './site.ts'

interface Part {
  /** @throws MissingToolError */
  check?(home: string): unknown
  /** Returns the names of its files. */
  make(job: Job): string[] | Promise<string[]>
}

export const parts = {
  npm: { make: makeNpmPackages },
  python: { check: findPython, make: makeWheels },
  odoo: { make: makeOdooModule },
  java: { check: checkJdk, make: makeJar },
  dotnet: { check: findDotnet, make: makeNugetPackage },
  reference: { check: checkJdk, make: makeReference },
  site: { make: makeSite },
  server: { check: () => checkLinux(['strip', 'dpkg-deb']), make: makeServerPackages },
  container: {
    check() {
      checkLinux(['strip'])
      checkSystemFiles()
    },
    make: makeContainerImage,
  },
  vendor: { check: () => checkLinux(['strip']), make: makeVendorPackage },
} as const satisfies Record<string, Part>

export type PartName = keyof typeof parts

/** Says what this machine lacks for these parts, a line for each. */
export function missingTools(home: string, names: readonly PartName[]): string[] {
  return names.flatMap((name) => {
    const part: Part = parts[name]
    try {
      part.check?.(home)
      return []
    } catch (error) {
      if (error instanceof MissingToolError) return [`${name}: ${error.message}`]
      throw error
    }
  })
}

/** Writes the files of these parts and their sums into `target`, and prints a line for each file. */
export async function makeParts(home: string, target: string, names: readonly PartName[]): Promise<void> {
  mkdirSync(target, { recursive: true })
  // A folder with sums is whole.
  rmSync(join(target, 'SHA256SUMS'), { force: true })
  let sums = ''
  for (const name of names) {
    // Outside the repository: no tool finds a project or its settings in a folder above.
    const work = mkdtempSync(join(tmpdir(), 'tranca-release-'))
    try {
      for (const file of await parts[name].make({ home, target, work })) {
        sums += `${sha256(join(target, file))}  ${file}\n`
        report(join(target, file))
      }
    } finally {
      rmSync(work, { recursive: true, force: true })
    }
  }
  put(join(target, 'SHA256SUMS'), sums)
  report(join(target, 'SHA256SUMS'))
}

function checkLinux(programs: readonly string[]): void {
  if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch)) {
    throw new MissingToolError(`${process.platform} on ${process.arch}: expected Linux on x64 or arm64`)
  }
  const missing = programs.filter((program) => !succeeds(program, ['--version']))
  if (missing.length > 0)
    throw new MissingToolError(`needs ${missing.join(' and ')} (Debian: binutils, dpkg)`)
}

function report(file: string): void {
  const size = `${Math.ceil(statSync(file).size / 1000).toLocaleString('en')} kB`
  const near = relative(process.cwd(), file)
  console.log(`${size.padStart(10)}  ${near.startsWith('..') ? file : near}`)
}

function sha256(file: string): string {
  return createHash('sha256').update(readFileSync(file)).digest('hex')
}
