import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { FieldError } from '@tranca/license-key/shape'
import { helpTail, newProgram, type ProgramIo, runProgram } from '@tranca/tool/program'
import { FileError, readText } from '@tranca/tool/saved-file'
import { checkRegister, parseJson, REGISTER_SIZE_MAX } from '@tranca/vendor'
import type { Command } from 'commander'
import { pino } from 'pino'
import { checkAudit, record } from './audit.ts'
import { address } from './checks.ts'
import { readConfig } from './config.ts'
import { importRegister } from './desk/import-register.ts'
import { resetSecondFactor, sendLink } from './people/members.ts'
import { openService, startPortal } from './portal.ts'
import { dumpStore } from './store/private-server.ts'
import { isServerAddress, restoreStore } from './store/store.ts'

const configOption = ['--config <file>', 'the configuration', 'portal.yml'] as const
const help = 'show this help'

/** Runs one command line of `tranca-portal`. */
export function run(
  args: readonly string[],
  io: ProgramIo,
  untilStopped: () => Promise<void>,
): Promise<number> {
  return runProgram(() => createProgram(io, untilStopped).parseAsync(args, { from: 'user' }), {
    name: 'tranca-portal',
    io,
    json: false,
    explain: (error) => {
      const { message: text, stack } = error instanceof Error ? error : new Error(String(error))
      const code = error instanceof Error && 'code' in error ? String(error.code) : 'INTERNAL'
      // A file error with a `cause` comes from the system. All other refusals are mistakes in the content.
      const isMistake =
        error instanceof FieldError || (error instanceof FileError && error.cause === undefined)
      const exitCode = isMistake ? 2 : code === 'INTERNAL' ? 6 : 3
      return { code, text, detail: {}, exitCode, ...(code === 'INTERNAL' && { stack }) }
    },
  })
}

/** @public The check of the last release's manual loads it by its path. */
export function createProgram(io: ProgramIo, untilStopped: () => Promise<void>): Command {
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    version: string
  }
  const about = "The vendor's service: the portal for customers and desk, and the authorizations of clusters."
  const program = newProgram(io, {
    name: 'tranca-portal',
    about,
    version,
    words: { version: 'show the version', help },
  })
  // Only some fields of an error are logged, because a database error's other fields hold rows with personal data.
  const err = (error: unknown) =>
    error instanceof Error ? { message: error.message, stack: error.stack } : error
  const log = pino({ serializers: { err } }, { write: (line) => void io.stderr.write(line) })
  program
    .command('serve')
    .description('Serves until it is stopped.')
    .helpOption('-h, --help', help)
    .option(...configOption)
    .action(async ({ config }: { config: string }) => {
      const portal = await startPortal(readConfig(config), log)
      io.stdout.write(`${portal.url}\n`)
      await untilStopped()
      await portal.close()
    })
  program
    .command('supervisor')
    .description('Makes somebody a supervisor of the desk, and prints a link to choose a password.')
    .helpOption('-h, --help', help)
    .argument('<email>', 'the address of the person')
    .argument('<name>', 'the name of the person')
    .option('--reset-second-factor', 'the person has lost the telephone')
    .option(...configOption)
    .action(async (given: string, name: string, options: { config: string; resetSecondFactor?: true }) => {
      const person = { email: address(given, 'email'), name, isReset: options.resetSecondFactor === true }
      const service = await openService(readConfig(options.config), log)
      try {
        const link = await makeSupervisor(service, person)
        io.stdout.write(`${link}\n`)
      } finally {
        await service.close()
      }
    })
  program
    .command('import')
    .description(
      'Takes over the register of tranca-vendor: contracts, installations, serial numbers, emergency keys, hardlocks.',
    )
    .helpOption('-h, --help', help)
    .argument('<register>', 'the file; start tranca-vendor sign-agent once with --adopt and the same file')
    .option(...configOption)
    .action(async (file: string, { config }: { config: string }) => {
      const register = checkRegister(parseJson(readText(file, { sizeMax: REGISTER_SIZE_MAX })), '')
      const service = await openService(readConfig(config), log)
      try {
        const { installations, known, waiting, afterGap } = await importRegister(service, register)
        io.stdout.write(`${installations} installations imported, ${known.length} known already\n`)
        for (const { installation, validFrom } of waiting) {
          io.stderr.write(
            `${installation} has a key that begins on ${validFrom}. A renewal by the service would apply its quantities at once: for a key before that day, send today's order first.\n`,
          )
        }
        for (const { installation, validFrom } of afterGap) {
          io.stderr.write(
            `${installation} has days without a key before ${validFrom}. The service does not count the key of that day: if it is right, send its order then.\n`,
          )
        }
      } finally {
        await service.close()
      }
    })
  program
    .command('backup')
    .description('Writes the store into a file now, for example before an upgrade. The service may run.')
    .helpOption('-h, --help', help)
    .argument('<file>', 'a new file')
    .option(...configOption)
    .action(async (file: string, { config }: { config: string }) => {
      const { store: place } = readConfig(config)
      if (isServerAddress(place)) {
        // The error does not repeat the store's address, which may contain a password.
        throw new FieldError('store', 'postgres://...', 'a folder: back up a given server with pg_dump')
      }
      await dumpStore(place, resolve(file), log)
      io.stdout.write(`${resolve(file)}\n`)
    })
  program
    .command('restore')
    .description(
      'Makes the store again from a backup, in a new folder. Serial numbers and emergency keys go on where they were.',
    )
    .helpOption('-h, --help', help)
    .argument('<backup>', 'a file of the folder for backups')
    .option(...configOption)
    .action(async (backup: string, { config }: { config: string }) => {
      const { store: place } = readConfig(config)
      if (isServerAddress(place))
        throw new FieldError(
          'store',
          'postgres://...',
          'a folder: a given server is restored by its own means',
        )
      if (existsSync(place)) throw new FieldError('store', place, 'a new folder: move the old one away first')
      const store = await restoreStore(place, resolve(backup))
      // All tokens are deleted, because the backup may have sign-ins and links of people who were removed since.
      await store.db.deleteFrom('tokens').execute()
      const { isWhole, lines } = await checkAudit(store.db)
      await store.close()
      io.stderr.write(`${place} is restored, with ${lines} lines of audit\n`)
      io.stderr.write(
        'Start the service. If clusters got keys after this backup, the page Today of the desk says which ones.\n',
      )
      io.stderr.write(
        'All sign-ins have ended. Remove again the people who were removed after this backup.\n',
      )
      if (!isWhole) io.stderr.write(`warning: line ${lines + 1} of the audit is not as it was written\n`)
    })
  const examples = [
    'tranca-portal supervisor renata@vendor.example "Renata Prado"',
    'tranca-portal serve --config portal.yml',
    'tranca-portal import tranca-register.json',
    'tranca-portal backup before-upgrade.dump',
    'tranca-portal restore backups/store-2026-12-01T03-00-00Z.dump',
  ]
  program.addHelpText('after', () => helpTail(['Examples:', examples]))
  return program
}

type Opened = Awaited<ReturnType<typeof openService>>

/** @returns the link to choose a password */
async function makeSupervisor(
  service: Omit<Opened, 'close'>,
  { email, name, isReset }: { readonly email: string; readonly name: string; readonly isReset: boolean },
): Promise<string> {
  return service.store.change(async (tx) => {
    const { language } = service.settings
    await tx
      .insertInto('people')
      .values({ email, name, language, desk: 'supervisor', lastSignInMs: null })
      .onConflict((conflict) => conflict.column('email').doUpdateSet({ name, desk: 'supervisor' }))
      .execute()
    if (isReset) {
      await resetSecondFactor(tx, email)
      await record(tx, { by: 'service', action: 'resetSecondFactor', target: email }, service.now())
    }
    await record(
      tx,
      { by: 'service', action: 'setDeskPerson', target: email, detail: { role: 'supervisor' } },
      service.now(),
    )
    return sendLink(
      service,
      tx,
      email,
      'invitation',
      {
        by: service.settings.vendor,
        customer: service.settings.vendor,
      },
      { customer: '' },
    )
  })
}
