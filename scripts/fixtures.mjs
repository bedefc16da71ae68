// @ts-check
// The folders that tests make with `t.testdir()`.
import { mkdir, readdir, rm } from 'node:fs/promises'
import { join, relative, resolve } from 'node:path'
import { home } from './prepare.mjs'

const FOLDER = join(home, '.tap', 'fixtures')

/**
 * Runs a test program, and removes its folders when it has ended. tap itself removes a folder before the teardowns that
 * were registered after it. If a member still writes there, the removal fails, and the member is never stopped.
 *
 * @template T
 * @param {string} program
 * @param {(env: Record<string, string>) => Promise<T>} run starts the program with these additional variables
 * @returns {Promise<T>}
 */
export async function withFixtures(program, run) {
  // An interrupted run leaves its folders behind.
  await removeFixtures(program)
  const result = await run({ TAP_SAVE_FIXTURE: '1' })
  await removeFixtures(program)
  return result
}

/**
 * @param {string} program tap begins the name of each folder with its path
 * @returns {Promise<void>}
 */
async function removeFixtures(program) {
  const prefix = relative(home, resolve(home, program)).replace(/[^\w.-]+/g, '-')
  await mkdir(FOLDER, { recursive: true })
  for (const name of (await readdir(FOLDER)).filter((each) => each.startsWith(prefix))) {
    // A folder that stays must not cost the results of all other files.
    await rm(join(FOLDER, name), { recursive: true, force: true }).catch((error) =>
      console.error(`${program}: its folder was not removed: ${error.message}`),
    )
  }
}
