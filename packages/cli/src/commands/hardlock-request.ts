import { existsSync, writeFileSync } from 'node:fs'
import type { NodeStatus } from '@tranca/client'
import {
  type ClusterRequest,
  clusterTermText,
  formatCloneRequest,
  formatClusterRequest,
  MACHINE_TPM,
  tpmRequest,
} from '@tranca/hardlock'
import { dayOf } from '@tranca/license-key'
import type { Context } from '../context.ts'
import { CliError, failed } from '../errors.ts'
import { refused } from '../hardlock-refusal.ts'
import { statusOfMembers } from '../member-statuses.ts'

/**
 * Runs `tranca hardlock tpm request`: writes the request with which the vendor makes a clone for this machine's TPM.
 */
export async function requestOwnTpm(
  context: Context,
  options: { tpm?: string; ownerPasswordFile?: string; out?: string },
): Promise<void> {
  const { out: file } = options
  const request = await tpmRequest(options.tpm ?? MACHINE_TPM, options).catch(refused)
  const text = formatCloneRequest(request)
  if (file === undefined) return context.out.raw(text)
  writeNew(file, text)
  const { serial } = request
  context.out.data({ serial, file }, () => context.out.say('say.tpmRequested', { serial, file }))
}

/**
 * Runs `tranca hardlock tpm request --all`: writes one clone request for the TPMs of all members, and the term of
 * responsibility that the customer signs.
 */
export async function requestAllTpms(context: Context, { out: file }: { out?: string }): Promise<void> {
  const { out, io, texts } = context
  if (file === undefined)
    throw new CliError('USAGE', '--out is absent', { message: texts.get('say.tpmsNeedOut') })
  const { best, answered } = await statusOfMembers(context)
  const members = best.members.flatMap(({ id, name }) =>
    tpmsOf(
      name,
      answered.find(({ node }) => node === id),
    ),
  )
  const tpms = members.flatMap(({ member, serial, storageKey }) =>
    serial === '' ? [] : [{ member, serial, storageKey: Buffer.from(storageKey, 'base64') }],
  )
  const sayMembers = () =>
    out.table(
      ['node', 'tpm'],
      members.map(({ member, serial, trouble }) => [
        member,
        serial || (texts.find(`hardlock.${trouble}`) ?? trouble),
      ]),
    )
  if (tpms.length === 0) {
    if (out.form === 'table') sayMembers()
    throw new CliError('noTpm', 'no member has a TPM that works')
  }
  mustDiffer(tpms)
  const { installationId } = (await context.ask({ op: 'key.show' })).validity
  const request = { ...(installationId !== '' && { installationId }), tpms }
  const term = `${file.replace(/\.json$/, '')}.term.txt`
  const there = [file, term].find((each) => existsSync(each))
  if (there !== undefined)
    throw new CliError('USAGE', `${there} exists`, {
      message: texts.get('say.tpmsFileExists', { file: there }),
    })
  writeNew(file, formatClusterRequest(request))
  writeNew(term, clusterTermText(request, dayOf(io.now(), -new Date(io.now()).getTimezoneOffset())))
  const left = members.filter(({ serial, trouble }) => serial === '' && trouble !== 'noTpm')
  out.data({ file, term, members: members.map(({ storageKey: _, ...shown }) => shown) }, () => {
    sayMembers()
    if (left.length > 0) out.say('say.tpmsLeftOut', { names: left.map(({ member }) => member).join(', ') })
    out.say('say.tpmsRequested', { file, term })
  })
}

interface MemberTpm {
  readonly member: string
  /** The TPM's serial. It is empty if the member has no usable TPM, and `trouble` then says why. */
  readonly serial: string
  readonly storageKey: string
  readonly trouble?: string
}

function tpmsOf(member: string, status: NodeStatus | undefined): MemberTpm[] {
  if (status?.tpms === undefined) {
    return [{ member, serial: '', storageKey: '', trouble: status === undefined ? 'unreachable' : 'noTpm' }]
  }
  return status.tpms.map(({ serial, storageKey, trouble = 'notOpened' }) => ({
    member,
    serial,
    storageKey,
    ...(serial === '' && { trouble }),
  }))
}

/** Refuses TPMs with equal serials, as in virtual machines from one template. Only one such member could lead. */
function mustDiffer(tpms: ClusterRequest['tpms']): void {
  for (const { serial } of tpms) {
    const names = tpms.filter((each) => each.serial === serial).map(({ member }) => member)
    if (names.length > 1)
      throw new CliError('sameTpm', `${serial} is a copy`, { serial, names: names.join(', ') })
  }
}

function writeNew(file: string, text: string): void {
  try {
    writeFileSync(file, text, { flag: 'wx' })
  } catch (error) {
    throw failed(`--out: ${file}`, error)
  }
}
