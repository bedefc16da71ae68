import { existsSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import type { Finding } from '@tranca/health'
import { FileError, isRefusedAs, readText } from '@tranca/tool/saved-file'
import { readYaml } from '@tranca/tool/settings'
import { version } from '../version.ts'

/** Matches the names of the settings whose value is the path of a certificate, a key or a secret. */
const FILE_SETTING = /^(?:ca|cert|key|proxyCa|vendorPublicKey|borrowKey|\w+File)$/
/** The other settings that a machine keeps in the folder of its configuration. */
const NEIGHBORS = ['alarm.yml', 'site.json', 'connection.json']

/**
 * Finds the files whose encoding this version refuses, among a configuration, the settings beside it, and the files that
 * they name. A running member cannot report them, because it has the version that accepted them.
 */
export function checkEncodings(config: string): Finding[] {
  const findings = new Map<string, Finding>()
  if (!existsSync(config))
    findings.set(config, { severity: 'warn', code: 'upgradeUnread', values: { file: config } })
  const tryTo = <T>(read: (file: string) => T, file: string): T | undefined => {
    try {
      // Only regular files are read, because reading a pipe could block.
      return statSync(file).isFile() ? read(file) : undefined
    } catch (error) {
      if (isRefusedAs(error, 'encoding')) {
        const values = { file, line: error.problems[0]!.line, version }
        findings.set(file, { severity: 'bad', code: 'upgradeEncoding', values })
      } else if (isRefusedAs(error, 'notPermitted') || (error as NodeJS.ErrnoException).code === 'EACCES') {
        findings.set(file, { severity: 'warn', code: 'upgradeUnread', values: { file } })
      } else if (!(error instanceof FileError) && !('syscall' in (error as Error))) throw error
      // A missing file or a syntax error is not reported, because the upgrade does not cause it.
      return undefined
    }
  }
  const folder = dirname(resolve(config))
  for (const file of [resolve(config), ...NEIGHBORS.map((name) => join(folder, name))])
    for (const path of pathsIn(tryTo(readYaml, file)?.value)) tryTo(readText, resolve(folder, path))
  return [...findings.values()]
}

function pathsIn(settings: unknown): string[] {
  if (typeof settings !== 'object' || settings === null) return []
  return Object.entries(settings).flatMap(([name, value]) =>
    typeof value === 'string' && FILE_SETTING.test(name) ? [value] : pathsIn(value),
  )
}
