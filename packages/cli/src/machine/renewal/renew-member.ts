import { certificateFiles, memberFiles } from '@tranca/certificates'
import type { Context } from '../../context.ts'
import { CliError } from '../../errors.ts'
import { type KeptAuthority, readKeptAuthority } from '../authority-folder.ts'
import { follow } from './authority-change.ts'
import { updateMember } from './member-certificates.ts'
import { type MemberReport, survey } from './survey.ts'

export interface Renewal {
  readonly kept: KeptAuthority
  /** The certificates that were renewed. */
  readonly renewed: readonly string[]
  /** The members' reports about their certificates, from before this member took its step. */
  readonly members: readonly MemberReport[]
}

/** Renews the member's certificates that are due, and takes the next step of a change of authority. A timer runs it. */
export async function renewMember(context: Context, config: string): Promise<Renewal> {
  const { io } = context
  // Renew before asking the members, because they refuse an administrator whose certificate has expired.
  const due = await updateMember(config, { kept: mustKeep(config), nowMs: io.now() })
  const members = await survey(context, config)
  // Read the authority again, because an administrator may have begun or finished a change meanwhile.
  const kept = mustKeep(config)
  const wanted = follow(config, kept, members)
  const changed = wanted === kept ? [] : await updateMember(config, { kept, wanted, nowMs: io.now() })
  return { kept: wanted, renewed: [...new Set([...due, ...changed])], members }
}

function mustKeep(config: string): KeptAuthority {
  const kept = readKeptAuthority(config)
  if (kept !== undefined) return kept
  const file = certificateFiles(memberFiles(config).certs).kept
  throw new CliError('AUTHORITY_NOT_KEPT', `${file}: absent`, { file })
}
