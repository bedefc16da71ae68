import type { Command } from 'commander'
import { type Kit, type LeafSpec, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { Exit, usage } from '../errors.ts'
import { refuseGiven } from '../given-options.ts'
import { INSTALLED } from '../installed.ts'
import { HTTP_PORT, listOptions, type SetupOptions } from '../machine/options.ts'

interface Options extends SetupOptions {
  readonly config?: string
  readonly wait?: string
  readonly task?: 'join' | 'setup'
}

const startOptions: NonNullable<LeafSpec['options']> = [
  ['--recovery-file <file>', 'option.initRecovery'],
  ['--backup-command <command>', 'option.initBackupCommand'],
  ['--vendor-key <file>', 'option.initVendorKey'],
  ['--license <file>', 'option.initLicense'],
  ['--tpm <path>', 'option.initTpm'],
  ['--http-port <port>', 'option.initHttpPort', String(HTTP_PORT)],
  ['--user <name>', 'option.initUser'],
  ['--password-file <file>', 'option.passwordFile'],
  ['--client <names>', 'option.initClient'],
  ['--mail <addresses>', 'option.initMail'],
  ['--smtp <url>', 'option.initSmtp'],
  ['--smtp-user <name>', 'option.initSmtpUser'],
  ['--smtp-password-file <file>', 'option.initSmtpPassword'],
  ['--smtp-no-tls', 'option.initSmtpNoTls'],
  ['--webhook <url>', 'option.initWebhook'],
  ['--webhook-format <format>', 'option.initWebhookFormat'],
  ['--watcher <url>', 'option.initWatcher'],
  ['--alarm-ca <file>', 'option.initAlarmCa'],
]

export function addInit(kit: Kit, program: Command): void {
  const init: Command = leaf(
    kit,
    program,
    {
      name: 'init',
      help: 'help.init',
      options: [
        ['--start', 'option.initStart'],
        ['--config <file>', 'option.initConfig'],
        ['--secret-file <file>', 'option.initSecret'],
        ['--create-until <date>', 'option.initCreateUntil'],
        ['--wait <duration>', 'option.initWait'],
        ['--cluster <name>', 'option.initCluster'],
        ['--members <list>', 'option.initMembers'],
        ['--places <list>', 'option.initPlaces'],
        ['--witness <names>', 'option.initWitness'],
        ['--id <number>', 'option.initId'],
        ['--address <address>', 'option.initAddress'],
        ['--balancer <hosts>', 'option.initBalancer'],
        ['--permit <list>', 'option.permit'],
        ['--interface <name>', 'option.initInterface'],
        ...startOptions,
        ['--add <host>', 'option.initAdd'],
        ['--tls', 'option.initTls'],
        ['--insecure', 'option.initInsecure'],
        ['--dir <folder>', 'option.initDir', INSTALLED.config],
        ['--data <folder>', 'option.initData', INSTALLED.data],
      ],
      shared: 'output',
      examples: [
        'tranca init',
        'tranca init --start --cluster erp --members n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3 --address 10.0.0.10/24',
        'tranca init --start --cluster erp --members n1=10.0.0.1 --vendor-key vendor-public.pem --user ti',
        'tranca init --config cluster.yml',
        'tranca init --cluster erp --members n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3',
      ],
      exits: ['ok', 'refused', 'usage', 'timeout'],
    },
    (context, options: Options) => run(context, options, init),
  )
  // `--task` is hidden, because only the background services of `init --config` use it.
  init.addOption(
    init
      .createOption('--task <name>', kit.texts.get('option.initTask'))
      .choices(['join', 'setup'])
      .hideHelp(),
  )
  // Join the values of a repeated option. Two `--members` then both count, and two `--add` are refused later.
  const joined = (value: string, before?: string) => (before === undefined ? value : `${before},${value}`)
  for (const name of [...listOptions, 'add'])
    init.options.find((option) => option.name() === name)!.argParser(joined)
}

async function run(context: Context, options: Options, command: Command): Promise<void> {
  const { add, cluster, config, insecure, members, secretFile, start, task } = options
  if (task !== undefined)
    return (await import('../machine/setup/tasks.ts')).runTask(context, task, options.dir)
  if ((config ?? secretFile) !== undefined) {
    refuseGiven(options, ['add', 'insecure'], 'notWith', '--config, --secret-file')
    const { declaredOptions } = await import('../machine/setup/file.ts')
    const { applySetup } = await import('../machine/setup/apply.ts')
    return applySetup(context, declaredOptions(command.options, options), options)
  }
  refuseGiven(options, ['createUntil', 'wait'], 'onlyWith', '--config')
  const isOpen = start ? cluster === undefined || members === undefined : (cluster ?? members) === undefined
  const isAsked = isOpen && add === undefined && context.io.ask !== undefined
  if (start || isAsked) {
    if (add !== undefined || insecure) throw usage(context.texts.get('say.initStartExcludes'))
    const { askOptions, lineOf } = await import('../machine/init/questions.ts')
    const { interruptedOptions, startCluster } = await import('../machine/init/new-cluster.ts')
    const before = isOpen ? interruptedOptions(context, options) : undefined
    if (before !== undefined || !isAsked) return startCluster(context, { ...before, ...options })
    const answered = await askOptions(context, options)
    return startCluster(context, answered).catch((error: unknown) => {
      if (!(error instanceof Exit)) context.out.warn('say.answersAsLine', { line: lineOf(answered) })
      throw error
    })
  }
  const misplaced = command.options.find(
    (option) => startOptions.some(([flags]) => flags === option.flags) && option.attributeName() in options,
  )
  if (misplaced) throw usage(context.texts.get('say.onlyWith', { flag: misplaced.long, other: '--start' }))
  const { writeFolders } = await import('../machine/init/folders.ts')
  await writeFolders(context, options)
}
