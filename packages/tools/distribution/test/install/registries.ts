/** Maven and NuGet get what an example needs from this machine, so the lane needs neither Maven Central nor nuget.org. */
import { copyFileSync, existsSync, realpathSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { cacheJson, condaProgram, dotnetIn, dotnetSettings, writeStandIn } from '../../src/dotnet.ts'
import { put } from '../../src/image.ts'
import { zip } from '../../src/zip.ts'
import type { Project } from './project.ts'

/** Debian's JDBC driver, and Debian's Maven plugins. */
export function prepareJava({ env, folder }: Project): void {
  copyFileSync('/usr/share/java/postgresql.jar', join(folder, 'postgresql.jar'))
  const mirror = '<id>debian</id><mirrorOf>*</mirrorOf><url>file:///usr/share/maven-repo</url>'
  put(
    join(env.HOME!, '.m2/settings.xml'),
    `<settings><mirrors><mirror>${mirror}</mirror></mirrors></settings>`,
  )
  // Java does not read HOME.
  env.MAVEN_OPTS = `-Duser.home=${env.HOME}`
}

/** Newtonsoft.Json comes with the SDK, and System.Data.Odbc with PowerShell. */
export function prepareDotnet({ env }: Project, repository: string): void {
  const [dotnet, pwsh] = ['dotnet', 'pwsh'].map((name) => condaProgram(repository, name))
  if (dotnet === undefined || pwsh === undefined) throw new Error('needs the .NET SDK and PowerShell')
  const home = env.HOME!
  Object.assign(env, dotnetSettings, { PATH: `${dotnet}${delimiter}${env.PATH}`, DOTNET_ROOT: dotnet })
  cacheJson(join(home, '.nuget/packages'), dotnetIn(dotnet).sdk)

  const odbc = [dirname(realpathSync(join(pwsh, 'pwsh'))), join(pwsh, '../powershell')]
    .map((folder) => join(folder, 'System.Data.Odbc.dll'))
    .find(existsSync)
  if (odbc === undefined) throw new Error(`the PowerShell in ${pwsh} has no System.Data.Odbc.dll`)
  // That copy is marked as for Unix only, and the compiler would warn. The real package is not.
  env.NoWarn = 'CA1416'
  const content = join(home, 'odbc')
  writeStandIn(content, 'System.Data.Odbc', '10.0.0', { 'lib/net8.0/System.Data.Odbc.dll': odbc })
  put(join(home, 'feed/System.Data.Odbc.10.0.0.nupkg'), zip(content, '.', Date.now() / 1000))
  const sources = `<packageSources><clear/><add key="local" value="${join(home, 'feed')}"/></packageSources>`
  put(join(home, '.nuget/NuGet/NuGet.Config'), `<configuration>${sources}</configuration>`)
}
