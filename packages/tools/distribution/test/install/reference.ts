import { match } from 'node:assert'
import { type Project, shell } from './project.ts'

/** The archive has a page that explains the first calls of each client. */
export async function tryReference(project: Project): Promise<void> {
  await shell(project, 'jar xf tranca-reference-*.zip')
  const page = (path: string) => shell(project, `cat tranca-reference-*/${path}`)
  match(await page('typescript/index.html'), /Start here.*?Connector\.html.*?Advanced.*?Owner\.html/s)
  match(await page('java/index.html'), /Start here.*?Connector\.html.*?Advanced.*?Owner\.html/s)
  match(await page('typescript/functions/connect.html'), /Opens a session/)
  match(await page('typescript/classes/Owner.html'), /withLock/)
  match(await page('java/tranca/Owner.html'), /A user or thread that holds locks, licenses and numbers/)
}
