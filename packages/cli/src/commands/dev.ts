import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openAdmin } from '@tranca/client'
import { type DevCluster, isFree, MEMBERS_MAX, startDevCluster } from '@tranca/dev-cluster'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import { writeDevConnection } from '../connection-file.ts'
import { applyDevSettings, DEV_SETTINGS, type Products } from '../dev-settings.ts'
import { DevVendor } from '../dev-vendor.ts'
import { complaint, usage } from '../errors.ts'
import { startDevGateway } from '../gateway/dev-gateway.ts'
import { wholeNumber } from '../numbers.ts'

const DEFAULT_DIRECTORY = '.tranca/dev'
/** The highest value of `--port`. It leaves room above it for the members' other ports. */
const PORT_MAX = 65_000

interface DevOptions {
  readonly members?: string
  readonly dir: string
  readonly fresh?: boolean
  readonly port?: string
  readonly httpPort?: string
  readonly vendorKey?: string
  readonly borrowKey?: string
  readonly vendorService?: string
  readonly tls?: boolean
  readonly hardlock?: string
  readonly temporary?: boolean
}

export function addDev(kit: Kit, program: Command): void {
  leaf(
    kit,
    program,
    {
      name: 'dev',
      help: 'help.dev',
      options: [
        ['-m, --members <count>', 'option.members', '3'],
        ['-d, --dir <folder>', 'option.dir', DEFAULT_DIRECTORY],
        ['--fresh', 'option.fresh'],
        ['--port <port>', 'option.port', '5555'],
        ['--http-port <port>', 'option.httpPort'],
        ['--vendor-key <file>', 'option.vendorKey'],
        ['--borrow-key <file>', 'option.borrowKey'],
        ['--vendor-service <url>', 'option.vendorService'],
        ['--tls', 'option.devTls'],
        ['--hardlock <kind>', 'option.devHardlock'],
        ['--temporary', 'option.devTemporary'],
      ],
      shared: 'output',
      examples: [
        'tranca dev',
        'tranca dev --members 5 --dir /var/tmp/five',
        'tranca dev --fresh --port 7000 --http-port 8090',
        'tranca dev --tls',
        'tranca dev --hardlock soft',
      ],
      exits: ['ok', 'usage', 'timeout', 'internal'],
    },
    async (context, options: DevOptions) => {
      const { io, out } = context
      const { temporary } = options
      if (temporary && options.dir !== undefined) throw complaint('temporaryHasDir')
      const httpPort = wholeNumber('--http-port', options.httpPort, 1, 65_535)
      if (httpPort !== undefined && !(await isFree(httpPort)))
        throw usage(context.texts.get('say.httpPortTaken', { port: String(httpPort) }))
      const stop = new AbortController()
      const signals = io.onSignal(['SIGINT', 'SIGTERM', 'SIGHUP'], () => stop.abort())
      let onLine: ((line: string) => void) | undefined
      // A temporary cluster stops when its standard input ends, so it also stops if the program that started it is
      // killed.
      const input = temporary
        ? io.onInputEnd?.(
            () => stop.abort(),
            (line) => onLine?.(line),
          )
        : undefined
      const scratch = temporary ? mkdtempSync(join(tmpdir(), 'tranca-dev-')) : undefined
      const directory = scratch === undefined ? (options.dir ?? DEFAULT_DIRECTORY) : join(scratch, 'cluster')
      try {
        const vendor = vendorFor(directory, options)
        const cluster = await startDevCluster({
          directory,
          members: wholeNumber('--members', options.members, 1, MEMBERS_MAX) ?? (temporary ? 1 : undefined),
          fresh: options.fresh,
          ports: wholeNumber('--port', options.port, 1, PORT_MAX) ?? (temporary ? 'free' : 'default'),
          vendorPublicKey: vendor ? () => vendor.publicKeyFile() : options.vendorKey,
          hardlockFolder: vendor && ((member) => vendor.hardlockFolder(member)),
          borrowKey: options.borrowKey,
          vendorService: options.vendorService,
          tls: options.tls,
          canSetDate: temporary,
          onExit: (member, end, expected) => {
            const reason = end.signal ?? `exit code ${end.code}`
            if (!expected)
              out.warn('say.devExited', { name: member.name, reason, log: member.log, config: member.config })
          },
        })
        try {
          await serve(cluster, vendor)
        } finally {
          if (!temporary) out.say('say.devStopping')
          await cluster.close()
        }
      } finally {
        signals()
        input?.()
        if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true })
      }

      async function serve(cluster: DevCluster, vendor: DevVendor | undefined): Promise<void> {
        const { addresses, members, tls, directory } = cluster
        if (!temporary) out.say('say.devStarting', { count: members.length, directory })
        const own = tls && { ca: tls.ca, ...tls.admin }
        // A temporary cluster writes no connection file, so other commands still find the developer's own cluster.
        const connection = temporary
          ? undefined
          : writeDevConnection(io.env, { addresses, directory, tls: own })
        const gateway = await startDevGateway(members[0]!.config, httpPort ?? (temporary ? 0 : undefined))
        try {
          await cluster.whenReady({ signal: stop.signal })
          const leader = await cluster.leader({ signal: stop.signal })
          const install =
            vendor &&
            (async (products?: Products) => {
              const admin = openAdmin(addresses, { client: context.client, ...cluster.network })
              const names = members.map(({ name }) => name)
              await vendor.install(admin, names, products).finally(() => admin.close())
            })
          await install?.()
          let answered = Promise.resolve()
          onLine = (line) => {
            answered = answered.then(async () => {
              io.stdout.write(`${JSON.stringify(await applyDevSettings(line, cluster, install))}\n`)
            })
          }
          const { url } = gateway
          const facts = {
            addresses,
            http: url,
            directory,
            leader: leader.name,
            members: members.map(plain),
            ...(tls && { tls }),
          }
          if (temporary) io.stdout.write(`${JSON.stringify({ ...facts, settings: DEV_SETTINGS })}\n`)
          else
            out.data(facts, () => {
              out.table(
                ['node', 'client', 'peer', 'health'],
                members.map((each) => [
                  each.name,
                  each.client,
                  each.peer,
                  `http${tls ? 's' : ''}://${each.admin}`,
                ]),
              )
              out.say('say.devReady', { leader: leader.name })
              out.say('say.gateway', { url })
              if (tls) out.say('say.devSignIn')
              if (tls) out.say('say.devTls', { ca: tls.ca, cert: tls.client.cert, key: tls.client.key })
              out.say('say.devTry')
              // A user who has started this with npx has no `tranca` on the path, so the suggested commands use npx
              // too.
              const npx = io.env.npm_command === 'exec' ? 'npx ' : ''
              for (const line of SUGGESTIONS) io.stderr.write(`  ${npx}${line}\n`)
              if (members.length > 2) {
                io.stderr.write(`  kill -9 ${leader.pid}    # ${context.texts.get('say.devKill')}\n`)
              }
              out.say('say.devStop')
            })
          if (!stop.signal.aborted) await once(stop.signal, 'abort')
        } catch (error) {
          if (!stop.signal.aborted) throw error
        } finally {
          connection?.remove()
          await gateway.thread.close()
        }
      }
    },
  )
}

/** Returns a built-in vendor if the development cluster uses soft hardlocks. That excludes `--vendor-key`. */
function vendorFor(directory: string, { hardlock, vendorKey, temporary }: DevOptions): DevVendor | undefined {
  if (temporary && vendorKey === undefined) hardlock ??= 'soft'
  if (hardlock === undefined) return undefined
  if (hardlock !== 'soft')
    throw complaint('expected', { subject: `--hardlock: ${JSON.stringify(hardlock)}`, expected: 'soft' })
  if (vendorKey === undefined) return new DevVendor(directory)
  throw complaint('softHasKey')
}

const SUGGESTIONS = [
  'tranca status --watch',
  "tranca lock run jobs.nightly -- sh -c 'echo fence $TRANCA_TOKEN; sleep 10'",
  'tranca sequence reserve invoices --kind gapless --width 9',
  'tranca lock list',
]

function plain(member: {
  id: number
  name: string
  client: string
  peer: string
  admin: string
  pid: number | undefined
}) {
  const { id, name, client, peer, admin, pid } = member
  return { id, name, client, peer, admin, pid }
}
