import { deepStrictEqual, match, strictEqual } from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { join } from 'node:path'
import { isFree } from '@tranca/dev-cluster'
import { claimPort, freePorts } from '@tranca/tool/free-ports'
import { type Project, shell } from './project.ts'

const START_MS_MAX = 300_000
/** `tranca dev --port` takes three ports at each of these distances. */
const PORT_OFFSETS = [0, 100, 200].flatMap((base) => [base, base + 1, base + 2])

export interface DevCluster {
  readonly addresses: readonly string[]
  /** The URL of its gateway and monitor. */
  readonly http: string
  close(): Promise<void>
}

/** Starts the `tranca dev` that is installed in a project. */
export async function startDev(
  { env, folder }: Project,
  options: readonly string[] = [],
): Promise<DevCluster> {
  const args = ['dev', '--fresh', '--port', `${await freePortBlock()}`, '--output', 'json', ...options]
  const child = spawn(join(folder, 'node_modules/.bin/tranca'), args, {
    cwd: folder,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const ended = once(child, 'close')
  const timer = setTimeout(() => child.kill(), START_MS_MAX)
  let [stdout, stderr] = ['', '']
  child.stderr.on('data', (chunk) => {
    stderr += chunk
  })
  const ready = await new Promise<Omit<DevCluster, 'close'>>((resolve, reject) => {
    ended.then(() => reject(new Error(`tranca dev has ended:\n${stdout}${stderr}`)), reject)
    child.stdout.on('data', (chunk) => {
      stdout += chunk
      if (/^(\{.*)?\}\n/m.test(stdout)) resolve(JSON.parse(stdout))
    })
  }).finally(() => clearTimeout(timer))
  const close = async () => {
    child.kill()
    await ended
  }
  return { ...ready, close }
}

async function freePortBlock(): Promise<number> {
  for (const first of await freePorts(10)) {
    const areFree = await Promise.all(
      PORT_OFFSETS.map(
        async (offset) => (offset === 0 || (await claimPort(first + offset))) && isFree(first + offset),
      ),
    )
    if (areFree.every(Boolean)) return first
  }
  throw new Error('found no free ports for tranca dev')
}

/** The installed `tranca` serves its monitor, and gives a lock, a number and a license. */
export async function tryTranca(project: Project): Promise<void> {
  const { close, http } = await startDev(project, ['--hardlock', 'soft'])
  try {
    for (const file of ['', 'main.js', 'look.css']) {
      strictEqual((await fetch(`${http}/monitor/${file}`)).status, 200, `/monitor/${file}`)
    }
    match(
      await shell(project, `npx tranca lock run job -- sh -c 'echo token $TRANCA_TOKEN'`),
      /^token \d+\n$/,
    )
    const reserve = 'npx tranca sequence reserve invoices --kind gapless --width 9 --output json'
    strictEqual(JSON.parse(await shell(project, reserve)).text, '000000001')
    await shell(project, 'npx tranca sequence confirm invoices 000000001')
    const { session } = await post(`${http}/v1/sessions`, { namespace: 'erp', client: 'appserver-1' })
    const caller = {
      'Tranca-Session': `${session}`,
      'Tranca-Owner': 'maria',
      'Idempotency-Key': randomUUID(),
    }
    const { product, units } = await post(
      `${http}/v1/licenses/checkout`,
      { product: 4000, user: 'maria' },
      caller,
    )
    deepStrictEqual({ product, units }, { product: 4000, units: 1 })
  } finally {
    await close()
  }
}

async function post(url: string, body: object, headers: object = {}): Promise<Record<string, unknown>> {
  const answer = await fetch(url, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', ...headers },
    body: JSON.stringify(body),
  })
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`)
  return (await answer.json()) as Record<string, unknown>
}
