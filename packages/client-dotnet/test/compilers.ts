import { execFile, spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const packageRoot = fileURLToPath(new URL('../../', import.meta.url))
const library = readdirSync(join(packageRoot, 'src')).map((name) => join(packageRoot, 'src', name))
const run = promisify(execFile)

export interface Compiler {
  readonly name: string
  /** Why it cannot be used here. */
  readonly missing: string | undefined
  /** Compiles the library and a program that uses it. Gives the command that runs the program. */
  compile(folder: string, sources: readonly string[]): Promise<readonly string[]>
}

// As Debian installs it for Mono, which runs programs for .NET Framework.
const monoJson = '/usr/lib/cli/Newtonsoft.Json-5.0/Newtonsoft.Json.dll'
const hasMono = spawnSync('mcs', ['--version']).status === 0 && existsSync(monoJson)

const mono: Compiler = {
  name: 'Mono',
  missing: hasMono ? undefined : 'mono-mcs and libnewtonsoft-json5.0-cil are not installed here',
  async compile(folder, sources) {
    copyFileSync(monoJson, join(folder, 'Newtonsoft.Json.dll'))
    const libraries = '-r:System.Net.Http.dll,System.Data.dll,System.Transactions.dll,Newtonsoft.Json.dll'
    const compile = (out: string, ...more: string[]) =>
      run('mcs', [
        '-langversion:7.2',
        '-warnaserror',
        libraries,
        `-lib:${folder}`,
        `-out:${join(folder, out)}`,
        ...more,
      ])
    await compile('Tranca.dll', '-target:library', ...library)
    await compile('Program.exe', '-r:Tranca.dll', '-main:Entry', ...sources)
    return ['mono', join(folder, 'Program.exe')]
  },
}

/** No server that stays behind, and no question to the network. */
const quiet = {
  ...process.env,
  DOTNET_CLI_TELEMETRY_OPTOUT: '1',
  DOTNET_NOLOGO: '1',
  MSBUILDDISABLENODEREUSE: '1',
}
const versionOf = /^(\d+)\.\S+ \[(.+)\]$/gm
const sdk = [
  ...(spawnSync('dotnet', ['--list-sdks'], { env: quiet }).stdout ?? '').toString().matchAll(versionOf),
]
  .filter(([, major]) => Number(major) >= 8)
  .map(([line, major, place]) => ({ major, folder: join(place!, line.split(' ')[0]!) }))
  .at(-1)

/** The provider for ODBC is not part of the SDK. PowerShell has it, and conda-forge installs that beside the SDK. */
const odbc =
  process.env.TRANCA_ODBC_DLL ?? join(sdk?.folder ?? '', '../../../../powershell/System.Data.Odbc.dll')

const dotnet: Compiler = {
  name: 'the .NET SDK',
  missing:
    sdk !== undefined && existsSync(odbc)
      ? undefined
      : 'the .NET SDK (8 or later) and System.Data.Odbc.dll (TRANCA_ODBC_DLL) are not installed here',
  async compile(folder, sources) {
    const packages = join(folder, 'packages')
    provideJson(packages)
    // The project file as users have it, for the framework that the SDK brings along.
    copyFileSync(join(packageRoot, 'Tranca.csproj'), join(folder, 'Tranca.csproj'))
    mkdirSync(join(folder, 'src'))
    for (const source of library) copyFileSync(source, join(folder, 'src', source.split('/').at(-1)!))
    mkdirSync(join(folder, 'program'))
    const items = sources.map((source) => `<Compile Include="${source}" />`).join('')
    const program = join(folder, 'program', 'Program.csproj')
    writeFileSync(
      program,
      `<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><OutputType>Exe</OutputType><StartupObject>Entry</StartupObject></PropertyGroup>
  <!-- This copy of the provider for ODBC says that it runs only on Unix. -->
  <PropertyGroup><NoWarn>CA1416</NoWarn></PropertyGroup>
  <ItemGroup><ProjectReference Include="../Tranca.csproj" /><Reference Include="${odbc}" />${items}</ItemGroup>
</Project>`,
    )
    const properties = [
      `TargetFrameworks=net${sdk!.major}.0`,
      'TreatWarningsAsErrors=true',
      'NuGetAudit=false',
      'UseSharedCompilation=false',
    ]
    const out = join(folder, 'out')
    const options = ['-v:quiet', '-o', out, ...properties.map((property) => `-p:${property}`)]
    const env = { ...quiet, NUGET_PACKAGES: packages, DOTNET_CLI_HOME: folder }
    await run('dotnet', ['build', program, ...options], { env })
    return ['dotnet', join(out, 'Program.dll')]
  },
}

/** CI leaves Mono out here, because its drills run the client on Mono. */
export const compilers: readonly Compiler[] = process.env.TRANCA_WITHOUT_MONO ? [dotnet] : [mono, dotnet]

/** The SDK uses the same library itself: so no package has to be fetched. */
function provideJson(packages: string): void {
  const place = join(packages, 'newtonsoft.json', '13.0.3')
  const lib = join(place, 'lib', 'netstandard2.0')
  mkdirSync(lib, { recursive: true })
  copyFileSync(join(sdk!.folder, 'Newtonsoft.Json.dll'), join(lib, 'Newtonsoft.Json.dll'))
  const about =
    '<id>Newtonsoft.Json</id><version>13.0.3</version><authors>-</authors><description>-</description>'
  writeFileSync(join(place, 'newtonsoft.json.nuspec'), `<package><metadata>${about}</metadata></package>`)
  writeFileSync(join(place, 'newtonsoft.json.13.0.3.nupkg.sha512'), '-')
  writeFileSync(join(place, '.nupkg.metadata'), '{"version":2,"contentHash":"-","source":"-"}')
}
