// What the cluster tells its administrator by itself: the findings of `doctor`, and the alarm.
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import type { Rig } from '../../rig.ts'
import { trancaEnd } from '../../tranca-command.ts'

export interface Finding {
  readonly severity: 'ok' | 'info' | 'warn' | 'bad'
  readonly code: string
  readonly values: Readonly<Record<string, string | number>>
  readonly text: string
  readonly problem?: { readonly code: string }
}

export async function findingsOf({ addresses, members, build }: Rig): Promise<Finding[]> {
  const { stdout } = await trancaEnd(['doctor', '-o', 'json'], { addresses, tls: members.tls, build })
  return JSON.parse(stdout).findings
}

/** Runs the alarm job of a member once, with a new webhook on loopback. `texts` are the troubles that it sends. */
export async function alarmsOf(
  rig: Rig,
  directory: string,
): Promise<{ texts: string[]; hasHeartbeat: boolean }> {
  const sent = { texts: [] as string[], hasHeartbeat: false }
  const receiver = createServer(async (request, response) => {
    if (request.url!.endsWith('/heartbeat')) sent.hasHeartbeat = true
    else {
      const { begun } = (await json(request)) as { begun: { text: string }[] }
      sent.texts.push(...begun.map(({ text }) => text))
    }
    response.end()
  })
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  try {
    const webhook = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/${randomUUID()}`
    const [config, state] = [join(directory, 'alarm.yml'), join(directory, 'alarm.json')]
    writeFileSync(
      config,
      JSON.stringify({
        afterMinutes: 0,
        watcher: `${webhook}/heartbeat`,
        targets: [{ webhook, format: 'json' }],
      }),
    )
    await rig.tranca('alarm', '--config', config, '--node', rig.members.members[0]!.config, '--state', state)
    return sent
  } finally {
    receiver.close()
  }
}
