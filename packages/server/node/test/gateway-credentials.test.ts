import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Authority, makeAuthority } from '@tranca/certificates/authority'
import { pino } from 'pino'
import t from 'tap'
import { parseConfig } from '../src/index.ts'
import { gatewayCredentials } from '../src/security/for-gateway.ts'

await t.test("the gateway's next connection accepts the authorities that ca.crt has now", async (t) => {
  const validity = { nowMs: Date.now(), days: 90 }
  const [old, next] = [await makeAuthority('erp', validity), await makeAuthority('erp', validity)]
  const member = { kind: 'member', id: 1, name: 'n1', hosts: ['127.0.0.1'] } as const
  const { cert, key } = await (await Authority.open(old)).issue(member, validity)
  const folder = t.testdir({ 'ca.crt': old.cert, 'node.crt': cert })
  writeFileSync(join(folder, 'node.key'), key, { mode: 0o600 })
  const config = {
    cluster: 'erp',
    id: 1,
    data: 'data',
    members: [{ id: 1, name: 'n1', peer: '127.0.0.1:5655', client: '127.0.0.1:5555' }],
    tls: { ca: 'ca.crt', cert: 'node.crt', key: 'node.key' },
  }
  const parsed = parseConfig(JSON.stringify(config), join(folder, 'node.yml'))
  const { server } = gatewayCredentials(parsed, pino({ level: 'silent' }))!

  for (const authorities of [old.cert + next.cert, old.cert]) {
    writeFileSync(join(folder, 'ca.crt'), authorities)
    t.equal(String(server.refresh().options.ca).trim(), authorities.trim())
  }
  t.equal(server.refresh().version, 3, 'files that have not changed are not read again')
})
