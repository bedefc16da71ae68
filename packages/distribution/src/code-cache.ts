import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { freePorts } from '@tranca/tool/free-ports'
import { output } from './command.ts'

/** A command, a member, and the thread of its gateway. */
const USES = 3
const TIMEOUT_MS = 120_000

/**
 * Runs a member and some commands, so that each leaves its code cache (cli/src/run-bundle.ts). Once installed, a member may not
 * write there.
 *
 * @param cache the folder in which this `tranca` keeps it
 */
export async function makeCodeCache(tranca: string, cache: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-cache-'))
  const [client, peer, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const config = join(folder, 'node.json')
  const members = [{ id: 1, name: 'n1', client, peer }]
  writeFileSync(config, JSON.stringify({ cluster: 'cache', id: 1, data: 'data', members, listen: { http } }))
  // V8 refuses a cache that was made with other options.
  const env = { PATH: process.env.PATH, TRANCA_ADDRESSES: client, TRANCA_TIMEOUT: '60s' }
  const args = ['node', 'start', '--config', config, '--until-stdin-ends']
  const member = spawn(tranca, args, { env, stdio: ['pipe', 'pipe', 'inherit'], timeout: TIMEOUT_MS })
  const ended = once(member, 'exit')
  try {
    const awaited = new Set(['serves', 'gateway listens'])
    for await (const line of createInterface({ input: member.stdout })) {
      awaited.delete((JSON.parse(line) as { msg: string }).msg)
      if (awaited.size === 0) break
    }
    member.stdout.resume()
    output(tranca, ['status'], folder, env)
    output(tranca, ['lock', 'run', 'cache', '--', 'true'], folder, env)
  } finally {
    member.stdin.end()
    await ended
    rmSync(folder, { recursive: true, force: true })
  }
  const made = readdirSync(cache)
  if (made.length !== USES) throw new Error(`${cache} has ${made.join(', ')}: expected ${USES} caches`)
  output('chmod', ['-R', 'u=rwX,go=rX', cache])
}
