import { promisify } from 'node:util'
import { HardlockError, type HardlockErrorCode } from '../errors.ts'
import { limits } from '../limits.ts'
import { say } from '../texts.ts'
import { COMMAND_BLOCKED } from './response-codes.ts'
import type { TpmTransport } from './wire.ts'

const LIBRARY = 'tbs.dll'

/** TBS_CONTEXT_PARAMS2: version TPM_VERSION_20, and of its flags only includeTpm20. */
const CONTEXT_PARAMS = Uint32Array.of(2, 1 << 2)
const LOCALITY_ZERO = 0
const PRIORITY_NORMAL = 200

/** Results of TBS that an administrator can act on. */
const CAUSES: ReadonlyMap<number, HardlockErrorCode> = new Map([
  [0x8028_400f, 'NOT_FOUND'], // TBS_E_TPM_NOT_FOUND, also for a TPM 1.2
  [0x8028_4008, 'NOT_FOUND'], // TBS_E_SERVICE_NOT_RUNNING
  [0x8028_4010, 'NOT_FOUND'], // TBS_E_SERVICE_DISABLED
  [0x8028_4009, 'IN_USE'], // TBS_E_TOO_MANY_TBS_CONTEXTS
  [0x8028_4012, 'BLOCKED'], // TBS_E_ACCESS_DENIED
  [COMMAND_BLOCKED, 'BLOCKED'],
])

/** A function of tbs.dll. It runs on another thread, because a TPM may need seconds. */
type Call = (...args: unknown[]) => Promise<number>

let functions: Readonly<Record<'create' | 'submit' | 'close', Call>> | undefined

/**
 * The TPM of a Windows machine, through its TPM Base Services (tbs.h). They share the TPM between programs, and free the
 * keys of a context when it closes.
 *
 * @throws {HardlockError} NOT_FOUND, BLOCKED, IN_USE, NO_LIBRARY
 */
export async function openTbs(): Promise<TpmTransport> {
  functions ??= await loadLibrary()
  const { create, submit, close } = functions
  const handle: unknown[] = [null]
  check('Tbsi_Context_Create', await create(CONTEXT_PARAMS, handle))
  const [context] = handle
  let last: Promise<unknown> = Promise.resolve()
  let closing: Promise<unknown> | undefined
  return {
    freesKeys: true,
    async exchange(command) {
      if (closing) throw new HardlockError('LOST', say('closed', { name: LIBRARY }))
      const answer = Buffer.alloc(limits.tpmResponseSizeMax)
      const size = [answer.length]
      const sent = submit(context, LOCALITY_ZERO, PRIORITY_NORMAL, command, command.length, answer, size)
      last = sent.catch(() => undefined)
      check('Tbsip_Submit_Command', await sent)
      return answer.subarray(0, size[0])
    },
    async close() {
      // A command that is under way still uses the context.
      closing ??= last.then(() => close(context))
      await closing
    },
  }
}

/** Only the package for Windows has koffi, so nothing else may import it. */
async function loadLibrary(): Promise<NonNullable<typeof functions>> {
  try {
    const { default: koffi } = await import('koffi')
    const library = koffi.load(LIBRARY)
    const declare = (signature: string) =>
      promisify(library.func(`uint32_t __stdcall ${signature}`).async) as Call
    return {
      create: declare('Tbsi_Context_Create(const uint32_t *params, _Out_ void **context)'),
      submit: declare(
        'Tbsip_Submit_Command(void *context, uint32_t locality, uint32_t priority, const uint8_t *command, uint32_t commandSize, _Out_ uint8_t *result, _Inout_ uint32_t *resultSize)',
      ),
      close: declare('Tbsip_Context_Close(void *context)'),
    }
  } catch (cause) {
    throw new HardlockError('NO_LIBRARY', say('cannotOpen', { path: LIBRARY }), { cause })
  }
}

function check(name: string, result: number): void {
  if (result === 0) return
  const cause = CAUSES.get(result) ?? 'REFUSED'
  if (cause === 'NOT_FOUND') throw new HardlockError('NOT_FOUND', say('noTpm', { path: LIBRARY }))
  throw new HardlockError(
    cause,
    say('commandRefused', { name: LIBRARY, code: name, result: `0x${result.toString(16)}` }),
  )
}
