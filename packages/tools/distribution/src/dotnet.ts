/** The NuGet package. SDK 8 has every assembly that the client is compiled against, so it needs no network. */
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { MissingToolError, output } from './command.ts'
import { put } from './image.ts'
import type { Job } from './job.ts'
import { versionOf } from './version.ts'

export interface Dotnet {
  /** The folder of the program `dotnet`. */
  readonly folder: string
  /** The folder of its newest SDK. */
  readonly sdk: string
}

const NEEDS = 'needs the .NET SDK, 8 or newer, or micromamba, which fetches it'

/** No telemetry, no server that stays behind, and no need for ICU. */
export const dotnetSettings = {
  DOTNET_CLI_TELEMETRY_OPTOUT: '1',
  DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE: '1',
  DOTNET_GENERATE_ASPNET_CERTIFICATE: 'false',
  DOTNET_NOLOGO: '1',
  DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '1',
  MSBUILDDISABLENODEREUSE: '1',
  NuGetAudit: 'false',
  UseSharedCompilation: 'false',
}

/**
 * SDK 8, which scripts/conda-packages.mjs installs, or else the SDK on the PATH. A later SDK fetches the assemblies
 * from nuget.org.
 */
export function findDotnet(home: string): Dotnet {
  const folder = condaProgram(home, 'dotnet8') ?? condaProgram(home, 'dotnet')
  if (folder === undefined) throw new MissingToolError(NEEDS)
  return dotnetIn(folder)
}

/** The folder of a program that scripts/conda-packages.mjs knows; undefined if it is neither there nor to be had. */
export function condaProgram(home: string, name: string): string | undefined {
  const { status, stdout } = spawnSync(process.execPath, [join(home, 'scripts/conda-packages.mjs'), name], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  return status === 0 ? stdout.trim() : undefined
}

export function dotnetIn(folder: string): Dotnet {
  const listed = output(join(folder, 'dotnet'), ['--list-sdks'])
  const [, version, place] = [...listed.matchAll(/^(\S+) \[(.+)\]/gm)].at(-1) ?? []
  if (version === undefined || Number.parseInt(version, 10) < 8) throw new MissingToolError(NEEDS)
  return { folder, sdk: join(place!, version) }
}

export function makeNugetPackage({ home, target, work }: Job): string[] {
  const { folder, sdk } = findDotnet(home)
  const project = join(work, 'project')
  for (const name of ['Tranca.csproj', 'README.md', 'src']) {
    cpSync(join(home, 'packages/client-dotnet', name), join(project, name), { recursive: true })
  }
  const cache = join(work, 'cache')
  // The build of Newtonsoft.Json for .NET Framework names these facades. Only SDK 8 has them.
  const facades = join(sdk, '../../packs/NETStandard.Library.Ref/2.1.0/ref/netstandard2.1')
  if (existsSync(facades)) {
    cacheJson(cache, sdk)
    cachePackage(cache, 'NETStandard.Library', '2.0.3', {
      'ref/netstandard2.0/netstandard.dll': join(sdk, 'ref/netstandard.dll'),
      'ref/netstandard2.0/mscorlib.dll': join(sdk, 'ref/mscorlib.dll'),
      'ref/netstandard2.0/System.dll': join(facades, 'System.dll'),
      'ref/netstandard2.0/System.Core.dll': join(facades, 'System.Core.dll'),
    })
  }
  const options = ['--configuration', 'Release', '--output', target, `-p:PathMap=${project}=/`]
  output(join(folder, 'dotnet'), ['pack', ...options, '--verbosity', 'quiet'], project, {
    ...process.env,
    ...dotnetSettings,
    DOTNET_CLI_HOME: work,
    NUGET_PACKAGES: cache,
  })
  return [`Tranca.${versionOf(home)}.nupkg`]
}

/** The client's one dependency. The SDK uses the same library, and has its builds for .NET Framework and for .NET. */
export function cacheJson(cache: string, sdk: string): void {
  cachePackage(cache, 'Newtonsoft.Json', '13.0.3', {
    'lib/netstandard2.0/Newtonsoft.Json.dll': join(
      sdk,
      'Sdks/Microsoft.NET.Sdk/tools/net472/Newtonsoft.Json.dll',
    ),
    'lib/net6.0/Newtonsoft.Json.dll': join(sdk, 'Newtonsoft.Json.dll'),
  })
}

/** Puts assemblies of this machine into a NuGet cache, as if their package had been fetched. */
function cachePackage(cache: string, id: string, version: string, files: Record<string, string>): void {
  const name = id.toLowerCase()
  const folder = join(cache, name, version)
  writeStandIn(folder, id, version, files)
  put(join(folder, `${name}.${version}.nupkg.sha512`), '-')
  put(join(folder, '.nupkg.metadata'), '{"version":2,"contentHash":"-","source":"-"}')
}

/**
 * Writes the content of a package that takes the place of one from nuget.org.
 *
 * @param files the source of each file of the package
 */
export function writeStandIn(
  folder: string,
  id: string,
  version: string,
  files: Record<string, string>,
): void {
  for (const [path, source] of Object.entries(files)) put(join(folder, path), readFileSync(source))
  const about = `<id>${id}</id><version>${version}</version><authors>-</authors><description>-</description>`
  put(join(folder, `${id.toLowerCase()}.nuspec`), `<package><metadata>${about}</metadata></package>`)
}
