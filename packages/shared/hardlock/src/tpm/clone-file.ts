import { CLONES_MAX, isId } from '@tranca/license-key'
import { HardlockError } from '../errors.ts'
import type { AnswerHash, CloneRequest, Secret } from '../hardlock.ts'
import { mustHaveBoth } from '../programmed.ts'
import { keyObjectOf, pointOf, serialOf } from './keys.ts'
import { Reader, sized } from './wire.ts'
import { type WrappedSecret, wrapSecret } from './wrap.ts'

const FORMAT = 1

/** The file that a cluster sends to the vendor: the TPMs of all its members. */
export interface ClusterRequest {
  /** Of the license key that the cluster has; absent before the first one. */
  readonly installationId?: string
  readonly tpms: readonly (CloneRequest & { readonly member: string })[]
}

/**
 * The answer of the vendor: both secrets, wrapped so that only this TPM can open them. It may travel by
 * e-mail.
 */
export interface CloneFile {
  readonly serial: string
  readonly secrets: Readonly<Record<Secret, WrappedSecret>>
}

export function formatCloneRequest({ serial, storageKey }: CloneRequest): string {
  return text({ serial, storageKey: storageKey.toString('base64') })
}

/** @throws {HardlockError} FILE_DAMAGED */
export function parseCloneRequest(source: string, file: string): CloneRequest {
  const fields = fieldsOf(source, file)
  if ('tpms' in fields) {
    throw damaged(file, "expected the request of one TPM; a cluster's is for tranca-vendor hardlock answer")
  }
  return requestIn(fields, file)
}

export function formatClusterRequest({ installationId, tpms }: ClusterRequest): string {
  return text({
    installationId,
    tpms: tpms.map(({ member, serial, storageKey }) => ({
      member,
      serial,
      storageKey: storageKey.toString('base64'),
    })),
  })
}

/**
 * Also reads the request of one TPM, which names no member.
 *
 * @throws {HardlockError} FILE_DAMAGED
 */
export function parseClusterRequest(source: string, file: string): ClusterRequest {
  const fields = fieldsOf(source, file)
  const { installationId, tpms: listed } = fields
  if (listed === undefined) return { tpms: [{ member: '', ...requestIn(fields, file) }] }
  if (
    !Array.isArray(listed) ||
    listed.length === 0 ||
    listed.length > CLONES_MAX ||
    !listed.every(isRecord)
  ) {
    throw damaged(file, `field 'tpms': expected a list of 1 to ${CLONES_MAX} objects`)
  }
  const tpms = listed.map((each, at) => {
    const where = `${file}: tpms[${at}]`
    const { member } = each
    // It is printed at the vendor.
    if (typeof member !== 'string' || !/^\P{C}{0,200}$/u.test(member)) {
      throw damaged(where, "field 'member': expected a name of up to 200 printable characters")
    }
    return { member, ...requestIn(each, where) }
  })
  if (new Set(tpms.map(({ serial }) => serial)).size < tpms.length) {
    throw damaged(file, "field 'tpms': expected each TPM once")
  }
  if (installationId === undefined) return { tpms }
  if (typeof installationId === 'string' && isId(installationId)) return { installationId, tpms }
  throw damaged(file, "field 'installationId': expected the id of an installation")
}

function requestIn(fields: Fields, file: string): CloneRequest {
  const storageKey = bytesOf(fields, 'storageKey', file)
  try {
    keyObjectOf(pointOf(storageKey))
  } catch (cause) {
    throw damaged(file, "field 'storageKey': expected the storage key of a TPM", cause)
  }
  if (fields.serial !== serialOf(storageKey)) {
    throw damaged(file, `field 'serial': expected ${serialOf(storageKey)}, which the storage key has`)
  }
  return { serial: fields.serial, storageKey }
}

/**
 * Makes a clone for the TPM that the request shows.
 *
 * @param secrets of `limits.secretSize` bytes each
 */
export function makeCloneFile(
  { serial, storageKey }: CloneRequest,
  secrets: Readonly<Record<Secret, Uint8Array>>,
  hash?: AnswerHash,
): CloneFile {
  return {
    serial,
    secrets: {
      family: wrapSecret(storageKey, secrets.family, undefined, hash),
      device: wrapSecret(storageKey, secrets.device, undefined, hash),
    },
  }
}

export function formatCloneFile({ serial, secrets }: CloneFile): string {
  const wrapped = (one: WrappedSecret) => ({
    publicArea: one.publicArea.toString('base64'),
    duplicate: one.duplicate.toString('base64'),
    seed: one.seed.toString('base64'),
  })
  return text({ serial, family: wrapped(secrets.family), device: wrapped(secrets.device) })
}

/** @throws {HardlockError} FILE_DAMAGED, HALF_PROGRAMMED, NOT_PROGRAMMED */
export function parseCloneFile(source: string, file: string): CloneFile {
  const fields = fieldsOf(source, file)
  if (typeof fields.serial !== 'string') throw damaged(file, "field 'serial': expected text")
  mustHaveBoth({ family: 'family' in fields, device: 'device' in fields }, file)
  const wrapped = (secret: Secret): WrappedSecret => {
    const inner = fields[secret]
    if (!isRecord(inner)) throw damaged(file, `field '${secret}': expected an object`)
    return {
      publicArea: bytesOf(inner, 'publicArea', file),
      duplicate: bytesOf(inner, 'duplicate', file),
      seed: bytesOf(inner, 'seed', file),
    }
  }
  return { serial: fields.serial, secrets: { family: wrapped('family'), device: wrapped('device') } }
}

/** A clone as a license key carries it: the six parts, each behind its size, in base64. */
export function packClone({ secrets: { family, device } }: CloneFile): string {
  const parts = [family, device].flatMap(({ publicArea, duplicate, seed }) => [publicArea, duplicate, seed])
  return Buffer.concat(parts.map(sized)).toString('base64')
}

/** @throws {HardlockError} FILE_DAMAGED */
export function unpackClone(serial: string, packed: string): CloneFile {
  const reader = new Reader(Buffer.from(packed, 'base64'))
  const next = () => ({ publicArea: reader.sized(), duplicate: reader.sized(), seed: reader.sized() })
  try {
    return { serial, secrets: { family: next(), device: next() } }
  } catch (cause) {
    throw damaged(serial, "field 'tpmClone': expected two wrapped secrets", cause)
  }
}

type Fields = Readonly<Record<string, unknown>>

function text(fields: object): string {
  return `${JSON.stringify({ format: FORMAT, ...fields }, undefined, 2)}\n`
}

function fieldsOf(source: string, file: string): Fields {
  let value: unknown
  try {
    value = JSON.parse(source)
  } catch (cause) {
    throw damaged(file, 'expected JSON', cause)
  }
  if (!isRecord(value)) throw damaged(file, 'expected an object')
  if (value.format !== FORMAT) throw damaged(file, `field 'format': expected ${FORMAT}`)
  return value
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

function bytesOf(fields: Fields, field: string, file: string): Buffer {
  const found = fields[field]
  if (typeof found === 'string' && found.length > 0 && found.length <= 2_048) {
    const bytes = Buffer.from(found, 'base64')
    // Node skips what is not base64: what it read must be all that was there.
    if (bytes.toString('base64') === found) return bytes
  }
  throw damaged(file, `field '${field}': expected up to 1,536 bytes in base64`)
}

function damaged(file: string, what: string, cause?: unknown): HardlockError {
  return new HardlockError('FILE_DAMAGED', `${file}: ${what}`, { cause })
}
