import { setTimeout as pause } from 'node:timers/promises'
import { HardlockError } from '../errors.ts'
import type { AnswerHash } from '../hardlock.ts'
import { limits } from '../limits.ts'
import { say } from '../texts.ts'
import { Alg, isOurs, storageTemplate } from './keys.ts'
import { causeOf } from './response-codes.ts'
import { Reader, sized, type TpmTransport, u8, u16, u32 } from './wire.ts'
import type { WrappedSecret } from './wrap.ts'

const Code = {
  createPrimary: 0x131,
  hmac: 0x155,
  import: 0x156,
  load: 0x157,
  flush: 0x165,
  readPublic: 0x173,
  getCapability: 0x17a,
} as const
/** Commands without a password. */
const OPEN_TO_ALL: readonly number[] = [Code.flush, Code.readPublic, Code.getCapability]

/** TPM_CAP_HANDLES, TRANSIENT_FIRST: the keys that are loaded. */
const HANDLES = 1
const TRANSIENT = 0x8000_0000

const OWNER = 0x4000_0001
const NO_PASSWORD = passwordSession(Buffer.alloc(0))
const NULL = 0x0010
const HEAD_SIZE = 10
/** Of an answer with sessions: head, and the size of its parameters where there is no handle. */
const PARAMETERS_AT = HEAD_SIZE + 4

/** TESTING, YIELDED, RETRY: ask again. */
const AGAIN: readonly number[] = [0x90a, 0x908, 0x922]
/** OBJECT_MEMORY. */
const NO_ROOM = 0x902

/** The commands of one TPM, one after the other: also one that nobody waits for any more is answered first. */
export class Tpm {
  readonly #transport: TpmTransport
  readonly #name: string
  #last: Promise<unknown> = Promise.resolve()

  constructor(transport: TpmTransport, name: string) {
    this.#transport = transport
    this.#name = name
  }

  /** Makes the storage key: the same each time. */
  async storageKey(ownerPassword: Buffer = Buffer.alloc(0)): Promise<{ handle: number; publicArea: Buffer }> {
    const answer = await this.#ask(Code.createPrimary, [
      u32(OWNER),
      passwordSession(ownerPassword),
      sized(Buffer.concat([u16(0), u16(0)])),
      sized(storageTemplate),
      u16(0),
      u32(0),
    ])
    const handle = answer.readUInt32BE(HEAD_SIZE)
    // Behind the handle the size of the parameters.
    return { handle, publicArea: new Reader(answer, HEAD_SIZE + 8).sized() }
  }

  /**
   * Makes a wrapped secret usable under the storage key.
   *
   * @returns its handle
   * @throws {HardlockError} WRONG_DEVICE: it was wrapped for another TPM; FILE_DAMAGED, UNSUPPORTED
   */
  async load(parent: number, { publicArea, duplicate, seed }: WrappedSecret): Promise<number> {
    const imported = await this.#ask(Code.import, [
      u32(parent),
      NO_PASSWORD,
      u16(0),
      sized(publicArea),
      sized(duplicate),
      sized(seed),
      u16(NULL),
    ])
    const secret = new Reader(imported, PARAMETERS_AT).sized()
    const loaded = await this.#ask(Code.load, [u32(parent), NO_PASSWORD, sized(secret), sized(publicArea)])
    return loaded.readUInt32BE(HEAD_SIZE)
  }

  async hmac(handle: number, data: Uint8Array, hash: AnswerHash = 'sha1'): Promise<Buffer> {
    const answer = await this.#ask(Code.hmac, [u32(handle), NO_PASSWORD, sized(data), u16(Alg[hash])])
    return new Reader(answer, PARAMETERS_AT).sized()
  }

  async flush(handle: number): Promise<void> {
    await this.#ask(Code.flush, [u32(handle)])
  }

  /**
   * Frees the room of keys that this program loaded and never freed: it was killed, or gave up. The kernel does this by
   * itself for `/dev/tpmrm0`; elsewhere a TPM has room for three keys, and would soon take no more. Keys of other
   * programs stay.
   */
  async flushLeftOver(): Promise<void> {
    if (this.#transport.freesKeys) return
    const answer = await this.#ask(Code.getCapability, [u32(HANDLES), u32(TRANSIENT), u32(limits.tpmKeysMax)])
    // Behind the head: whether there are more, and which capability this is.
    const reader = new Reader(answer, HEAD_SIZE + 5)
    for (let left = reader.u32(); left > 0; left--) {
      const handle = reader.u32()
      const shown = await this.#ask(Code.readPublic, [u32(handle)])
      if (isOurs(new Reader(shown, HEAD_SIZE).sized())) await this.flush(handle)
    }
  }

  async #ask(code: number, parts: readonly Buffer[]): Promise<Buffer> {
    const body = Buffer.concat(parts)
    const tag = OPEN_TO_ALL.includes(code) ? 0x8001 : 0x8002
    const command = Buffer.concat([u16(tag), u32(HEAD_SIZE + body.length), u32(code), body])
    for (let attempt = 0; ; attempt++) {
      const answer = await this.#exchange(command)
      if (answer.length < HEAD_SIZE || answer.readUInt32BE(2) !== answer.length) {
        throw new HardlockError('GARBLED', say('shortAnswer', { name: this.#name, size: answer.length }))
      }
      const result = answer.readUInt32BE(6)
      if (result === 0) return answer
      if (result === NO_ROOM) {
        const text = say('tpmFull', { name: this.#name })
        throw new HardlockError('IN_USE', text)
      }
      if (!AGAIN.includes(result) || attempt >= limits.tpmRetriesMax) throw this.#refusal(code, result)
      await pause(2 ** Math.min(attempt, 6))
    }
  }

  #refusal(code: number, result: number): HardlockError {
    const cause = causeOf(result, { asOwner: code === Code.createPrimary, ofClone: code === Code.import })
    return new HardlockError(
      cause,
      say('commandRefused', { name: this.#name, code: hex(code), result: hex(result) }),
    )
  }

  #exchange(command: Buffer): Promise<Buffer> {
    const answer = this.#last.then(() => this.#transport.exchange(command))
    this.#last = answer.catch(() => undefined)
    return answer
  }
}

/** The sessions of a command: one TPM_RS_PW, without nonce or attributes. */
function passwordSession(password: Buffer): Buffer {
  const session = Buffer.concat([u32(0x4000_0009), u16(0), u8(0), sized(password)])
  return Buffer.concat([u32(session.length), session])
}

function hex(code: number): string {
  return `0x${code.toString(16)}`
}
