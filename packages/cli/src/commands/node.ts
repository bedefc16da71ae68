import { containerFiles } from '@tranca/tool/container'
import { tuneGarbageCollector } from '@tranca/tool/internal/garbage-collector'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import { confirm } from '../confirm.ts'
import { Exit } from '../errors.ts'
import { EvaluatorThread } from '../evaluator/evaluator-thread.ts'
import { exitCodes } from '../exit-codes.ts'
import { GatewayThread } from '../gateway/gateway-thread.ts'
import { INSTALLED, installedConfigFile } from '../installed.ts'
import { keepingOwner } from '../machine/keep-owner.ts'
import { becomeUser, nodeProcess } from '../node-process.ts'
import { tellReady, tellWaiting } from '../service-manager.ts'

/**
 * Lets `tranca dev`, the parent process, shift this member's date for a test. Each message from the parent is sent back
 * as its acknowledgment. Returns a function that gives the latest shift in milliseconds.
 */
function followDateShift(): () => number {
  let shiftMs = 0
  process.on('message', (message: { readonly dateShiftMs?: number }) => {
    shiftMs = message.dateShiftMs ?? shiftMs
    process.send?.(message)
  })
  process.channel?.unref()
  return () => shiftMs
}

export function addNode(kit: Kit, program: Command): void {
  const node = group(kit, program, 'node', 'help.node')
  const start = leaf(
    kit,
    node,
    {
      name: 'start',
      help: 'help.node.start',
      options: [
        ['-c, --config <file>', 'option.config'],
        ['--user <name>', 'option.runAs'],
        ['--wait-for-room', 'option.waitForRoom'],
      ],
      shared: 'none',
      examples: [
        'tranca node start --config cluster-configs/one-node.yml',
        'tranca node start -c cluster-configs/three-nodes/n1.yml',
        'tranca node start -c /etc/tranca/node.yml --user tranca',
        'tranca node start -c /etc/tranca/node.yml | tee -a node.log',
      ],
      exits: ['ok', 'refused', 'usage', 'damaged', 'internal'],
    },
    async (
      context,
      options: { config: string; user?: string; waitForRoom?: boolean; untilStdinEnds?: boolean },
    ) => {
      // The member's code is imported only here, so that other commands start faster.
      const { loadConfig, openAddressMachine, openNode } = await import('@tranca/node')
      const { waitForRoom } = await import('@tranca/node/internal')
      const stopper = new Stopper(context.io.onSignal)
      const surroundings = nodeProcess(context.io)
      if (options.untilStdinEnds)
        process.stdin
          .on('end', () => stopper.stop())
          .on('error', () => stopper.stop())
          .resume()
      const patience = new AbortController()
      void stopper.asked.then(() => patience.abort())
      try {
        const config = loadConfig(options.config)
        const { user } = options
        // Start the helper that sets the virtual address now, before this process gives up root's rights.
        const machine = config.virtualAddress && openAddressMachine(config.virtualAddress, user)
        if (user !== undefined) becomeUser(user)
        // Keep the files private also in a data directory whose mode this user may not change.
        process.umask(0o077)
        const { probeClientPort, probeHttpPort } = await import('@tranca/health/internal/probe')
        const probeEndpoint = { client: probeClientPort, http: probeHttpPort }
        let gateway: GatewayThread | undefined
        const directoryServers = () => gateway?.directoryServers
        const { promise: gatewayStarted, resolve: onGatewayStarted } = Promise.withResolvers<void>()
        const environment = {
          probeEndpoint,
          evaluator: new EvaluatorThread(config),
          directoryServers,
          gatewayStarted,
          ...(options.untilStdinEnds && process.send && { dateShiftMs: followDateShift() }),
          ...(machine && { openAddressMachine: () => machine }),
        }
        const running = await openNode(config, {
          patience: patience.signal,
          onListenDelayed: (address, code) =>
            tellWaiting(context.io.env, context.texts.get('say.waitsForAddress', { address, code })),
          environment,
        })
        tellReady(context.io.env)
        gateway = config.listen.http === undefined ? undefined : new GatewayThread(config)
        void Promise.allSettled([gateway?.started])
          .then(() => onGatewayStarted())
          .then(tuneGarbageCollector)
        if (gateway)
          gateway.onRefused = ({ arrival, reason }) => running.refusedClients.refused(arrival, reason)
        const reload = () => running.reload(() => loadConfig(options.config))
        const heedReload = context.io.onSignal(['SIGHUP'], reload)
        // Windows has no SIGHUP, so its service asks for a reload by writing a line to standard input.
        if (options.untilStdinEnds) process.stdin.on('data', reload)
        const failure = await Promise.race([stopper.asked, running.whenStopped, surroundings.crashed])
        // Stop handling SIGHUP, and shut down. A leader hands over first, unless a second signal arrives.
        heedReload()
        await Promise.race([Promise.all([running.close(), gateway?.close()]), stopper.insisted])
        if (failure !== undefined) throw failure
        if (stopper.count > 1) throw new Exit(exitCodes.refused)
      } catch (error) {
        if (options.waitForRoom && failureCode(error) === 'DISK_FULL') {
          const heedReload = context.io.onSignal(['SIGHUP'], () => {})
          const config = loadConfig(options.config)
          tellWaiting(context.io.env, context.texts.get('say.waitsForRoom', { data: config.data }))
          await waitForRoom(config, patience.signal).finally(heedReload)
          if (stopper.count > 0) return
          context.out.warn('say.roomAgain')
          // Exit, so that the service manager starts a new process.
          // This one may have lost the right to set the virtual address.
          throw new Exit(exitCodes.refused)
        }
        // A failure to listen is no error if the member was told to stop while it waited for its addresses.
        if (stopper.count === 0 || failureCode(error) !== 'LISTEN_FAILED') throw error
      } finally {
        stopper.done()
        surroundings.done()
        process.stdin.pause()
      }
    },
  )
  start.options.find((option) => option.long === '--config')!.makeOptionMandatory()
  start.addOption(start.createOption('--until-stdin-ends', kit.texts.get('option.untilStdinEnds')).hideHelp())

  leaf(
    kit,
    node,
    {
      name: 'supervise',
      help: 'help.node.supervise',
      shared: 'none',
      examples: [
        'tranca node supervise',
        'TRANCA_LANG=pt-BR tranca node supervise',
        'TZ=America/Sao_Paulo tranca node supervise',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    async (context) => (await import('../supervisor/container.ts')).supervise(context),
  )

  leaf(
    kit,
    node,
    {
      name: 'repair',
      help: 'help.node.repair',
      options: [
        ['-c, --config <file>', 'option.config', INSTALLED.node],
        ['-y, --yes', 'option.yes'],
      ],
      shared: 'output',
      examples: [
        'tranca node repair',
        'tranca node repair -c n2.yml -o json',
        'tranca verify data/n2; test $? = 5 && tranca node repair -c n2.yml',
        'tranca doctor --before-stop n2 && tranca node repair -c n2.yml',
      ],
      exits: ['ok', 'usage', 'damaged'],
    },
    async (context, options: { config?: string; yes?: boolean }) => {
      const { loadConfig, repairNode } = await import('@tranca/node')
      const { revokedIn } = await import('@tranca/node/internal')
      const config = loadConfig(options.config ?? installedConfigFile(context.io.env))
      // Ask for confirmation, because the user may be on the wrong machine. Scripts pass `--config`, and are not asked.
      const isConfirmed = options.yes || options.config !== undefined
      const name = config.members.find(({ id }) => id === config.id)?.name ?? String(config.id)
      await confirm(context, context.texts.get('say.askRepair', { name, data: config.data }), isConfirmed)
      const report = await keepingOwner(config.data, () => repairNode(config))
      const revoked = report.setAside === undefined ? [] : await revokedIn(report.setAside)
      if (revoked.length > 0) context.out.warn('say.repairRevoked', { names: revoked.join(', ') })
      context.out.data(report, () => {
        for (const [name, value] of Object.entries(report ?? {}))
          context.out.line(`${name}: ${String(value)}`)
        context.out.say(containerFiles(context.io.env) === undefined ? 'say.repaired' : 'container.repaired')
      })
    },
  )

  leaf(
    kit,
    node,
    {
      name: 'protect',
      help: 'help.node.protect',
      options: [['-c, --config <file>', 'option.config', INSTALLED.node]],
      shared: 'output',
      examples: ['tranca node protect', 'tranca node protect -c n2.yml', 'tranca node protect -o json'],
      exits: ['ok', 'refused', 'usage', 'damaged'],
    },
    async ({ io, out }, options: { config?: string }) => {
      const { protectMember } = await import('../machine/founded.ts')
      const report = await protectMember(options.config ?? installedConfigFile(io.env))
      if (report !== undefined) return out.data(report, () => out.say('say.protected', { file: report.file }))
      out.warn('say.notProtected')
      throw new Exit(exitCodes.refused)
    },
  )
}

function failureCode(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined
}

type Listen = (signals: readonly NodeJS.Signals[], listener: () => void) => () => void

/** Turns SIGTERM and SIGINT into promises: one for the first signal and one for the second. */
class Stopper {
  readonly #asked = Promise.withResolvers<undefined>()
  readonly #insisted = Promise.withResolvers<void>()
  readonly asked = this.#asked.promise
  readonly insisted = this.#insisted.promise
  readonly done: () => void
  count = 0

  constructor(onSignal: Listen) {
    this.done = onSignal(['SIGTERM', 'SIGINT'], () => {
      if (++this.count > 1) this.#insisted.resolve()
      this.stop()
    })
  }

  stop(): void {
    this.#asked.resolve(undefined)
  }
}
