import type { Language } from '../texts/index.ts'

export const HTTP_PORT = 8443

export interface InitOptions {
  readonly cluster?: string
  readonly members?: string
  readonly places?: string
  readonly witness?: string
  readonly id?: string
  readonly add?: string
  readonly address?: string
  readonly balancer?: string
  readonly permit?: string
  readonly interface?: string
  readonly tls?: boolean
  readonly insecure?: boolean
  readonly dir?: string
  readonly data?: string
}

/** The options that only `tranca init --start` takes. */
export interface StartOptions extends InitOptions {
  readonly start?: boolean
  readonly recoveryFile?: string
  readonly backupCommand?: string
  readonly vendorKey?: string
  readonly license?: string
  readonly tpm?: string
  readonly httpPort?: string
  readonly user?: string
  readonly passwordFile?: string
  readonly client?: string
  readonly mail?: string
  readonly smtp?: string
  readonly smtpUser?: string
  readonly smtpPasswordFile?: string
  readonly webhook?: string
  readonly webhookFormat?: string
  readonly smtpNoTls?: boolean
  readonly watcher?: string
  readonly alarmCa?: string
}

/** Splits an option's comma-separated value into its distinct items. */
export function listOf(text: string | undefined): string[] {
  return [...new Set((text ?? '').split(',').map((item) => item.trim()))].filter((item) => item !== '')
}

/** The options whose values may differ between the machines of a cluster. */
export interface MachineOptions {
  readonly tpm?: string | undefined
  readonly interface?: string | undefined
  readonly data?: string | undefined
}

export const machineOptions = [
  ['--tpm <path>', 'option.initTpm'],
  ['--interface <name>', 'option.initInterface'],
  ['--data <folder>', 'option.machineData'],
] as const

/** The options of `tranca init --config`, which runs with the same file on all machines. */
export interface SetupOptions extends StartOptions {
  readonly secretFile?: string
  readonly createUntil?: string
  /** The language of alarms. It is a key of the `--config` file only. The command line has `--lang` instead. */
  readonly language?: Language
}

/** The options of `init` that take a comma-separated list. */
export const listOptions = ['members', 'places', 'witness', 'balancer', 'permit', 'client', 'mail'] as const
