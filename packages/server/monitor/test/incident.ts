import { execFile } from 'node:child_process'
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import { openAdmin, type Session, withSession } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import { hashPassword, monitorOptions, monitorSites, people } from '../src/server/index.ts'

const BIN = join(import.meta.dirname, '../../../../cli/bin/tranca.js')
const spec = { kind: 'gapless', digits: 'decimal', width: 7, start: '0000001' } as const
const users = { ana: 'admin', rui: 'keyUser', eva: 'monitor' } as const

const password = 'uma senha comprida'

const old = ['nf|0101', 'nf|0102', 'orders|']
const counters = [...old, 'cte|0101']

/**
 * A member was restored from a backup. Three counters had issued 2 numbers then, and 5 in the end. The sequence `cte` began after
 * the backup, and number 4 of nf/0101 is on no document.
 */
export async function playIncident(directory: string) {
  const { rows, post, ...restored } = await playRestore(
    directory,
    [...old, ...old],
    [...counters, ...counters, ...counters],
  )
  return {
    ...restored,
    documents: rows.filter((row) => row !== 'nf|0101|0000004'),
    postAll: () => post(counters),
  }
}

/**
 * Starts a one-member cluster and issues document numbers: one for each entry of `early`, which names a counter such as
 * `nf|0101`. If `late` is given, it then takes a backup, issues the numbers of `late`, and restores the backup, so that
 * the cluster has forgotten those numbers.
 */
export async function playRestore(directory: string, early: readonly string[], late?: readonly string[]) {
  const cluster = await startDevCluster({
    directory,
    members: 1,
    fresh: true,
    ports: 'free',
    tls: true,
    canSetDate: true,
  })
  const { addresses, network } = cluster
  await cluster.whenReady()
  const asErp = <T>(work: (session: Session) => Promise<T>) =>
    withSession({ ...network, addresses, namespace: 'production', client: 'app-01' }, work)
  /** Draws and confirms a number of each counter, such as `nf|0101`. */
  const post = (drawn: readonly string[]) =>
    asErp(async (session) => {
      const rows: string[] = []
      for (const counter of drawn) {
        const [name = '', branch = ''] = counter.split('|')
        const about = { owner: 'billing', name, scope: { company: '', branch } }
        const { value } = await session.request({ op: 'sequence.reserve', ...about, spec })
        await session.request({ op: 'sequence.confirm', ...about, value })
        rows.push(`${counter}|${value}`)
      }
      return rows
    })
  const before = await post(early)
  // Move the cluster's date forward, because a comparison with the ERP's documents ignores numbers that were issued in
  // the last minute. That is not needed if the cluster is restored from a backup after they were issued.
  if (late === undefined) await cluster.setDate(Date.now() + 120_000)
  const hash = await hashPassword(password)
  await asErp(async (session) => {
    await session.request({ op: 'sequence.configure', name: 'nf', mustFile: true })
    for (const [name, role] of Object.entries(users))
      await session.request({ op: 'user.set', name, role, password: hash })
  })
  const after: string[] = []
  if (late !== undefined) {
    const backup = join(directory, 'erp.tranca')
    const admin = openAdmin(addresses, network)
    await pipeline(admin.backup(addresses[0]!), createWriteStream(backup)).finally(() => admin.close())
    after.push(...(await post(late)))
    await cluster.kill('n1')
    const tranca = (...args: string[]) => promisify(execFile)(process.execPath, [BIN, ...args])
    const { index } = JSON.parse((await tranca('backup', 'show', backup, '-o', 'json')).stdout)
    await tranca(
      'restore',
      '--from',
      backup,
      '--config',
      cluster.member('n1').config,
      '--index',
      String(index),
    )
    await cluster.restart('n1')
    await cluster.whenReady()
  }
  const gateway = await openGateway({
    listen: '127.0.0.1:0',
    cluster: { nodes: addresses, tls: network.tls },
    sites: monitorSites,
    ...monitorOptions(),
    people,
  })
  return {
    url: gateway.url,
    rows: [...before, ...after],
    asErp,
    post,
    close: () => gateway.close().finally(() => cluster.close()),
  }
}

/** As `psql --no-align` writes it. */
export function listOf(rows: readonly string[]): string {
  return `sequence|branch|number\n${rows.join('\n')}\n(${rows.length} rows)\n`
}

export function invoice(series: number, number: number): Buffer {
  return Buffer.from(
    `<NFe><infNFe><ide><mod>55</mod><serie>${series}</serie><nNF>${number}</nNF><tpAmb>1</tpAmb></ide><emit><CNPJ>11222333000181</CNPJ></emit></infNFe></NFe>`,
  )
}

const issuer = '<CNPJ>11222333000181</CNPJ>'
const keyOf = (number: number) => `3526121122233300018155001${String(number).padStart(9, '0')}1000000010`
export const answered = (number: number, status: number) =>
  `<nfeProc><NFe><infNFe Id="NFe${keyOf(number)}"><ide><mod>55</mod><serie>1</serie><nNF>${number}</nNF><tpAmb>1</tpAmb></ide><emit>${issuer}</emit></infNFe></NFe><protNFe><infProt><tpAmb>1</tpAmb><chNFe>${keyOf(number)}</chNFe><cStat>${status}</cStat></infProt></protNFe></nfeProc>`
export const voided = (number: number) =>
  `<retInutNFe><infInut><tpAmb>1</tpAmb><cStat>102</cStat><ano>26</ano>${issuer}<mod>55</mod><serie>1</serie><nNFIni>${number}</nNFIni><nNFFin>${number}</nNFFin><nProt>13526000000000${number}</nProt></infInut></retInutNFe>`

/**
 * Signs in as this user, and returns a function that calls a route of the page Numbers. Its result includes the HTTP
 * status.
 */
export async function signIn(url: string, name: string) {
  const json = { 'content-type': 'application/json' }
  const entered = await fetch(`${url}/v1/sign-in`, {
    method: 'POST',
    headers: json,
    body: JSON.stringify({ name, password }),
  })
  const headers = {
    ...json,
    cookie: entered.headers.get('set-cookie')!.split(';')[0]!,
    'tranca-page': (await entered.json()).page,
  }
  return async (path: string, body?: object) => {
    const response = await fetch(new URL(path, `${url}/v1/monitor/numbers/`), {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
    return { ...JSON.parse((await response.text()) || '{}'), status: response.status }
  }
}
