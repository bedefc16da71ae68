import { checkChallenge } from '../challenge.ts'
import { within } from '../deadline.ts'
import { HardlockError } from '../errors.ts'
import { type Hold, heldSerial, holdDevice } from '../exclusive.ts'
import type { CloneRequest, Driver, FoundDevice, Hardlock } from '../hardlock.ts'
import { limits } from '../limits.ts'
import { readHardlockFile } from '../saved-file.ts'
import { say } from '../texts.ts'
import { Turns } from '../turns.ts'
import { type CloneFile, parseCloneFile, unpackClone } from './clone-file.ts'
import { hashOf, isEarlierSecret, serialOf } from './keys.ts'
import { readOwnerPassword } from './owner-password.ts'
import { Tpm } from './tpm.ts'
import { openTpm } from './transport.ts'
import type { TpmTransport } from './wire.ts'

const NAME = 'tpm'
const MODEL = 'TPM 2.0'

export interface TpmOptions {
  /** `/dev/tpmrm0`, or the socket of a TPM in software. */
  readonly path: string
  /** What the vendor answered to the request of this one TPM. */
  readonly cloneFile?: string | undefined
  /** The clone that the license key has for a TPM. It is used in place of the file. */
  readonly licensedClone?: ((serial: string) => string | undefined) | undefined
  /** File with the password of the TPM's owner, if it has one. */
  readonly ownerPasswordFile?: string | undefined
}

/** The TPM works, but has no clone that it can use. The vendor can make one from `request`. */
export class CloneError extends HardlockError {
  readonly request: CloneRequest

  constructor(cause: HardlockError, request: CloneRequest) {
    super(cause.code, cause.message, { cause })
    this.request = request
  }
}

/**
 * The TPM of this machine, in hardware or of a virtual machine. Its secrets came from the vendor, in the license key or
 * in a clone file; they are opened and used inside the TPM only.
 */
export function tpmDriver(options: TpmOptions): Driver {
  const { path } = options
  return {
    name: NAME,
    async enumerate() {
      try {
        return [foundAt(path, (await heldSerial(path)) ?? (await tpmRequest(path, options)).serial)]
      } catch (error) {
        if (error instanceof HardlockError && error.code === 'NOT_FOUND') return []
        throw error
      }
    },
    open: (serial) => openTpmHardlock({ ...options, serial }),
  }
}

/**
 * Opens the TPM at the path. With `serial`, another TPM counts only if the license key has a clone for it: that is the
 * vendor's answer after the TPM was replaced.
 *
 * @throws {HardlockError} also `CloneError`
 */
export async function openTpmHardlock(
  options: TpmOptions & { readonly serial?: string | undefined },
): Promise<Hardlock> {
  const { path } = options
  const hold = await holdDevice(path)
  let transport: TpmTransport | undefined
  try {
    transport = await openTpm(path)
    return await within(limits.openMsMax, path, open(transport, hold, options))
  } catch (error) {
    await close(path, transport, hold)
    throw error
  }
}

/** The request for the vendor, who makes a clone from it. */
export async function tpmRequest(
  path: string,
  { ownerPasswordFile }: Pick<TpmOptions, 'ownerPasswordFile'> = {},
): Promise<CloneRequest> {
  const transport = await openTpm(path)
  try {
    return await within(limits.openMsMax, path, requestOf(new Tpm(transport, path), ownerPasswordFile))
  } finally {
    await close(path, transport)
  }
}

/** A command that hangs keeps the TPM open, and held: nobody waits for its end. */
async function close(path: string, transport?: TpmTransport, hold?: Hold): Promise<void> {
  const closed = Promise.resolve(transport?.close()).then(() => hold?.release())
  await within(limits.presenceMsMax, path, closed).catch(() => undefined)
}

async function requestOf(tpm: Tpm, ownerPasswordFile: string | undefined): Promise<CloneRequest> {
  const { handle, request } = await storageKeyOf(tpm, ownerPasswordFile)
  await tpm.flush(handle)
  return request
}

async function storageKeyOf(
  tpm: Tpm,
  ownerPasswordFile: string | undefined,
): Promise<{ handle: number; request: CloneRequest }> {
  const password = ownerPasswordFile === undefined ? undefined : readOwnerPassword(ownerPasswordFile)
  await tpm.flushLeftOver()
  const { handle, publicArea } = await tpm.storageKey(password)
  return { handle, request: { serial: serialOf(publicArea), storageKey: publicArea } }
}

async function open(
  transport: TpmTransport,
  hold: Hold,
  options: Parameters<typeof openTpmHardlock>[0],
): Promise<Hardlock> {
  const { path, licensedClone } = options
  const tpm = new Tpm(transport, path)
  const { handle: parent, request } = await storageKeyOf(tpm, options.ownerPasswordFile)
  const { serial } = request
  const licensed = licensedClone?.(serial)
  const load = async () => {
    const { secrets } = licensed === undefined ? cloneInFile(serial, options) : unpackClone(serial, licensed)
    const family = await tpm.load(parent, secrets.family)
    const device = await tpm.load(parent, secrets.device)
    const hash = hashOf(secrets.family.publicArea)
    // A TPM that has locked itself loads the secrets, and refuses only to use them.
    await tpm.hmac(device, Buffer.alloc(limits.challengeSize), hash)
    return { handles: { family, device }, hash, isCloneOutdated: isEarlierSecret(secrets.family.publicArea) }
  }
  const { handles, hash, isCloneOutdated } = await load()
    .catch((error: unknown) => {
      throw error instanceof HardlockError ? new CloneError(error, request) : error
    })
    .finally(() => tpm.flush(parent))
  await hold.tell(serial)
  const turns = new Turns(`${MODEL} ${serial}`)
  return {
    device: foundAt(path, serial),
    tpm: { request, isCloneOutdated, hasNewClone: () => (licensedClone?.(serial) ?? licensed) !== licensed },
    challenge(challenge, secret) {
      checkChallenge(challenge)
      return turns.take(limits.challengeMsMax, () => tpm.hmac(handles[secret], challenge, hash))
    },
    // A TPM is not unplugged. It is there if it does what only it can do.
    present: () =>
      turns.take(limits.presenceMsMax, async () => {
        await tpm.hmac(handles.device, Buffer.alloc(limits.challengeSize), hash)
      }),
    async close() {
      // Without an answer in time, the next one that opens the TPM frees them.
      await turns.end(limits.presenceMsMax, async () => {
        for (const handle of Object.values(handles)) await tpm.flush(handle)
      })
      await close(path, transport, hold)
    },
  }
}

/** The clone for the TPM `own`, where the license key has none. */
function cloneInFile(
  own: string,
  { path, cloneFile, serial = own }: Parameters<typeof openTpmHardlock>[0],
): CloneFile {
  if (own !== serial) throw new HardlockError('NOT_FOUND', say('otherTpm', { path, own, serial }))
  if (cloneFile === undefined) throw new HardlockError('NO_CLONE', say('noSecret', { name: own }))
  const clone = readCloneFile(cloneFile)
  if (clone.serial === own) return clone
  throw new HardlockError('WRONG_DEVICE', say('otherClone', { cloneFile, serial: clone.serial, own }))
}

function readCloneFile(file: string): CloneFile {
  const absent = new HardlockError('NOT_PROGRAMMED', say('noCloneFile', { file }))
  return parseCloneFile(readHardlockFile(file, absent), file)
}

function foundAt(path: string, serial: string): FoundDevice {
  return { driver: NAME, serial, model: MODEL, place: path }
}
