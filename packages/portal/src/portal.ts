import { certificateFiles } from '@tranca/http'
import { readSecret } from '@tranca/tool/saved-file'
import { remoteSigner } from '@tranca/vendor/signing'
import { createTransport } from 'nodemailer'
import type { Logger } from 'pino'
import type { Config } from './config.ts'
import { findUnknownKeysOnce } from './installations/unknown-keys.ts'
import type { Post } from './rounds/mails.ts'
import { startRounds } from './rounds/rounds.ts'
import { type PortalServer, startServer } from './server/server.ts'
import type { Service } from './service.ts'
import { openStore } from './store/store.ts'

const BACKUPS_KEPT = 72

/**
 * Opens the service that a configuration describes, without its HTTP server, for commands on the store.
 *
 * @param isGuest true to use the store beside a running service
 */
export async function openService(
  config: Config,
  log: Logger,
  isGuest = true,
): Promise<Service & { close(): Promise<void> }> {
  const { url, vendor, phone, language = 'pt-BR', webhooks = [] } = config
  const hooks = webhooks.map(({ secretFile, events = [], url: to }) => ({
    url: to,
    secret: secretOf(secretFile),
    events,
  }))
  const store = await openStore({ place: config.store, isGuest, log })
  const signer = remoteSigner(config.signing)
  return {
    store,
    signer,
    now: () => Date.now(),
    settings: { url, vendor, phone, language, lacksMail: config.mail === undefined },
    hooks,
    log,
    close: async () => {
      await signer.close()
      await store.close()
    },
  }
}

/** Starts the vendor's service: pages, protocol, and what it does by itself. */
export async function startPortal(config: Config, log: Logger): Promise<PortalServer> {
  const post = config.mail && postOf(config.mail)
  if (post === undefined) log.warn('no e-mail is sent: the configuration has no `mail`')
  const credentials = config.tls && certificateFiles(config.tls, (line) => log.warn(line))
  const service = await openService(config, log, false)
  const findUnknownKeys = findUnknownKeysOnce(service)
  try {
    // Unknown keys are looked for before the first cluster asks. If the signing process is not up yet, a round tries
    // again.
    await findUnknownKeys().catch((error: unknown) => log.warn(`unknown keys: ${(error as Error).message}`))
    const server = await startServer(service, { listen: config.listen, credentials })
    const { folder, keep = BACKUPS_KEPT } = config.backup ?? {}
    const rounds = startRounds(service, {
      post,
      backup: folder === undefined ? undefined : { folder, keep },
      findUnknownKeys,
    })
    return {
      url: server.url,
      close: async () => {
        await server.close()
        await rounds.stop()
        await service.close()
      },
    }
  } catch (error) {
    await service.close()
    throw error
  }
}

export function postOf({ server, from, user, passwordFile }: NonNullable<Config['mail']>): Post {
  const { hostname: host, port, protocol } = new URL(server)
  const secure = protocol === 'smtps:'
  const auth =
    user === undefined ? undefined : { user, pass: passwordFile === undefined ? '' : secretOf(passwordFile) }
  // E-mails contain links, so only a mail server on this machine may be used without TLS. Debian's servers offer
  // STARTTLS with a self-signed certificate, which is no worse than that.
  const mayBePlain = !secure && ['localhost', '127.0.0.1', '[::1]'].includes(host)
  const encryption = mayBePlain ? { tls: { rejectUnauthorized: false } } : { requireTLS: !secure }
  return {
    from,
    transport: createTransport({
      host,
      port: Number(port || (secure ? 465 : 25)),
      secure,
      auth,
      ...encryption,
    }),
  }
}

const secretOf = (file: string): string => readSecret(file, { mayBeEmpty: true }).trim()
