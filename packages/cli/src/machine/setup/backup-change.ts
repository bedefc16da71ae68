import { join } from 'node:path'
import { readText } from '@tranca/tool/saved-file'
import { parseDocument } from 'yaml'
import type { Context } from '../../context.ts'
import { rewriteFile } from '../../given-files.ts'
import type { SetupOptions } from '../options.ts'
import { parseUnwritten } from '../plan.ts'
import { reloadMember } from '../service.ts'

/**
 * Returns the text of node.yml with the backup command of the options, or undefined if nothing changes. It writes
 * nothing.
 *
 * @throws CliError `USAGE` if the command is invalid
 */
export async function planBackupCommand(folder: string, { backupCommand }: SetupOptions) {
  if (backupCommand === undefined) return undefined
  const file = join(folder, 'node.yml')
  const document = parseDocument(readText(file))
  if (document.errors.length > 0 || document.getIn(['backup', 'command']) === backupCommand) return undefined
  document.setIn(['backup', 'command'], backupCommand)
  const text = document.toString({ lineWidth: 0 })
  await parseUnwritten(text, file)
  return text
}

/** Writes the planned node.yml, and makes the running member read it. */
export async function changeBackupCommand(context: Context, folder: string, text: string): Promise<void> {
  rewriteFile(join(folder, 'node.yml'), text)
  if (!(await reloadMember(context, folder))) context.out.warn('setup.notReloaded')
}
