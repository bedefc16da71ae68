import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { MissingToolError, output, succeeds } from './command.ts'
import { put } from './image.ts'
import type { Job } from './job.ts'
import { epochOf } from './release.ts'
import { versionOf } from './version.ts'

export function checkJdk(): void {
  // Since JDK 17, `jar` can give its entries a fixed date.
  if (succeeds('javac', ['--release', '17', '--version']) && succeeds('jar', ['--version'])) return
  throw new MissingToolError('needs a JDK, 17 or newer (Debian: default-jdk-headless)')
}

/** The jar, its sources and its pom, named as in a Maven repository. The client has no dependency, so the JDK is enough. */
export function makeJar({ home, target, work }: Job): string[] {
  const project = join(home, 'packages/client-java')
  const name = `tranca-client-${versionOf(home)}`
  const pom = readFileSync(join(project, 'pom.xml'), 'utf8')
  const [, oldestJava] = /<maven\.compiler\.release>(\d+)</.exec(pom)!
  const sources = join(project, 'src/main/java')
  const files = readdirSync(sources, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.java'),
  )
  const classes = join(work, 'classes')
  output('javac', ['--release', oldestJava!, '-g', '-encoding', 'UTF-8', '-d', classes, ...files], sources)
  cpSync(join(project, 'src/main/resources'), classes, { recursive: true })
  cpSync(join(home, 'LICENSE'), join(classes, 'META-INF/LICENSE'))
  const manifest = join(work, 'manifest')
  put(manifest, `Automatic-Module-Name: tranca\nImplementation-Version: ${versionOf(home)}\n`)

  const create = ['--create', `--date=${new Date(epochOf(home) * 1000).toISOString()}`, '--file']
  output('jar', [...create, join(target, `${name}.jar`), '--manifest', manifest, '-C', classes, '.'])
  output('jar', [...create, join(target, `${name}-sources.jar`), '-C', sources, '.'])
  put(join(target, `${name}.pom`), pom)
  return [`${name}.jar`, `${name}-sources.jar`, `${name}.pom`]
}
