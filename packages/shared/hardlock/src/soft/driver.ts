import { readdir, realpath, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isExposed } from '@tranca/tool/saved-file'
import { checkChallenge, expectedAnswer } from '../challenge.ts'
import { HardlockError } from '../errors.ts'
import { type Hold, holdDevice } from '../exclusive.ts'
import type { Driver, FoundDevice, Hardlock } from '../hardlock.ts'
import { limits } from '../limits.ts'
import { readable } from '../readable.ts'
import { readHardlockFile } from '../saved-file.ts'
import { say } from '../texts.ts'
import { Turns } from '../turns.ts'
import { parseToken, type SoftToken } from './token.ts'

const NAME = 'soft'
const MODEL = 'soft hardlock'
const SUFFIX = '.hardlock'

/** The rule of the current signed license key about soft hardlocks; undefined: it has none. */
export type SoftPermission = () => { readonly allowed: boolean } | undefined

/**
 * Token files in a folder, for development and tests: a copy of a file is a clone, so it proves nothing. Refused unless
 * the signed license key allows it on that day.
 *
 * @param options.folder holds files named `*.hardlock`, mode 0600
 * @param options.permission asked at each opening and each challenge
 */
export function softDriver(options: { folder: string; permission: SoftPermission }): Driver {
  const { folder, permission } = options
  const mustBeAllowed = () => {
    if (permission()?.allowed === true) return
    throw new HardlockError('NOT_ALLOWED', say('softNotAllowed'))
  }
  return {
    name: NAME,
    async enumerate() {
      return readable(await filesIn(folder), async (file) => ({
        driver: NAME,
        serial: (await readToken(file)).serial,
        model: MODEL,
        place: file,
      }))
    },
    async open(serial) {
      mustBeAllowed()
      const found = (await this.enumerate()).find((one) => one.serial === serial)
      if (!found) throw new HardlockError('NOT_FOUND', say('noSoft', { serial, folder }))
      const hold = await holdDevice(await realpath(found.place))
      try {
        return open(found, await readToken(found.place), { hold, mustBeAllowed })
      } catch (error) {
        await hold.release()
        throw error
      }
    },
  }
}

function open(
  device: FoundDevice,
  token: SoftToken,
  { hold, mustBeAllowed }: { hold: Hold; mustBeAllowed: () => void },
): Hardlock {
  const file = device.place
  const name = `${MODEL} ${token.serial}`
  const turns = new Turns(name)
  const mustBeThere = async () => {
    const now = await readToken(file).catch((cause: unknown) => {
      throw new HardlockError('LOST', say('fileGone', { name, file }), { cause })
    })
    if (now.serial !== token.serial) throw new HardlockError('LOST', say('fileReplaced', { name }))
  }
  return {
    device,
    challenge(challenge, secret) {
      checkChallenge(challenge)
      return turns.take(limits.challengeMsMax, async () => {
        mustBeAllowed()
        await mustBeThere()
        if (token.answerMs) await delay(token.answerMs)
        return expectedAnswer(token[secret], challenge)
      })
    },
    present: () => turns.take(limits.presenceMsMax, mustBeThere),
    close: () => turns.end(limits.presenceMsMax, () => hold.release()),
  }
}

async function filesIn(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT') return []
    throw new HardlockError('NO_PERMISSION', say('unreadable', { file: folder }), { cause })
  })
  return names
    .filter((name) => name.endsWith(SUFFIX))
    .sort()
    .slice(0, limits.devicesMax)
    .map((name) => join(folder, name))
}

async function readToken(file: string): Promise<SoftToken> {
  const { mode, gid, size } = await stat(file).catch((cause: unknown) => {
    throw new HardlockError('LOST', say('gone', { file }), { cause })
  })
  if (isExposed({ mode, gid })) {
    throw new HardlockError('NO_PERMISSION', say('exposed', { file }))
  }
  if (size > limits.fileSizeMax) {
    throw new HardlockError('FILE_DAMAGED', say('tooLarge', { file, size, max: limits.fileSizeMax }))
  }
  return parseToken(readHardlockFile(file, new HardlockError('LOST', say('gone', { file }))), file)
}
