import { X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { certificateFiles, memberFiles, writePair, writeWhole } from '@tranca/certificates'
import type { Admin, ResultOf } from '@tranca/client'
import { collect } from '@tranca/client/internal'
import { readText } from '@tranca/tool/saved-file'
import { shellWord } from '@tranca/tool/sentences'
import type { Context } from '../context.ts'
import { type NewCredential, ofCertificate } from '../credentials.ts'
import { readGiven } from '../given-files.ts'
import { DAYS, openAuthority } from './authority-folder.ts'
import { removeDraftsOf } from './progress.ts'

/** An ERP server, and the folder for its files. */
export interface ClientFolder {
  readonly name: string
  readonly folder: string
}

/**
 * Writes an ERP server's key, its certificate and ca.crt to its folder. The member keeps a copy of the certificate, to
 * renew it.
 */
export async function writeClient(
  { io }: Context,
  config: string,
  { folder, name }: ClientFolder,
): Promise<void> {
  const { ca, certs } = memberFiles(config)
  const kept = certificateFiles(certs).client(name).cert
  const own = { cert: join(folder, `${name}.crt`), key: join(folder, `${name}.key`) }
  // If the member's copy of the certificate and the client's key both exist, an earlier, interrupted run of this
  // command has already written the client's folder.
  if (existsSync(kept) && existsSync(own.key)) return
  for (const file of [own.key, own.cert, join(folder, 'ca.crt')]) removeDraftsOf(file)
  const authority = await openAuthority(certs)
  const pair = await authority.issue({ kind: 'client', name }, { nowMs: io.now(), days: DAYS })
  writePair(own, pair)
  writeWhole(join(folder, 'ca.crt'), readGiven('ca.crt', ca), 0o644)
  writeWhole(kept, pair.cert, 0o644)
}

/** Reads the certificate in a client's folder, in the form in which the cluster records it. */
export async function credentialOf({
  folder,
  name,
}: ClientFolder): Promise<{ credential: NewCredential; file: string }> {
  const file = join(folder, `${name}.crt`)
  return { credential: (await ofCertificate(new X509Certificate(readText(file))))!, file }
}

export async function knownClients(admin: Admin): Promise<ResultOf<'credential.list'>['clients']> {
  return [...(await collect(admin, { op: 'credential.list' }, 'clients')).rows]
}

/**
 * Returns the command line with which a person writes a client's folder.
 *
 * @param config the folder of the member's configuration
 */
export function clientCommand(config: string, name: string): string {
  const [certs, word] = [memberFiles(config).certs, name].map(shellWord)
  return `tranca cert client ${certs} ${word} --role client --out ${word}`
}
