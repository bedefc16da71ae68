import { deepStrictEqual } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { copyModules } from '../../src/modules.ts'
import { type Project, shell } from './project.ts'

const RECORD_OF_0_4_0 = 'packages/server/node/testdata/releases/37b0edcb/cluster.json.gz'

/** An installed `tranca` replays a backup of an old release. For that, its package must have the frozen ledger of the converter. */
export async function openOldBackup(project: Project, repository: string, tranca: string): Promise<void> {
  const record = gunzipSync(readFileSync(join(repository, RECORD_OF_0_4_0)))
  const { files } = JSON.parse(record.toString()) as { files: Record<string, string> }
  writeFileSync(join(project.folder, 'old.backup'), files['erp.backup']!, 'base64')
  const shown = await shell(project, `${tranca} backup show old.backup --output json`)
  const { software, index, members } = JSON.parse(shown)
  deepStrictEqual([software, index, members.length], ['0.4.0', 141, 3])
}

/** The archives, the .deb and the container image all get their modules from `copyModules`. */
export async function tryServerModules(project: Project, repository: string): Promise<void> {
  copyModules(repository, project.folder, `linux-${process.arch}`)
  await openOldBackup(project, repository, 'node node_modules/tranca/bin/tranca.js')
}
