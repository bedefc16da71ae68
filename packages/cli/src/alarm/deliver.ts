import { getCACertificates } from 'node:tls'
import { runUserCommand } from '@tranca/tool/internal/user-command'
import type { Letter } from './letter.ts'
import type { AlarmSettings, Smtp, Target } from './settings.ts'
import { webhookBody } from './webhook-body.ts'

const PATIENCE_MS = 15_000
/** The largest answer of a webhook, in bytes. It is this large because Google Chat sends the whole message back. */
const ANSWER_SIZE_MAX = 1 << 20
const HEADERS = { 'Auto-Submitted': 'auto-generated' }
/** Options that forbid Nodemailer to read files or URLs into a mail. */
const TEXT_ONLY = { disableFileAccess: true, disableUrlAccess: true }

/**
 * Sends an alarm message to one target.
 * @throws Error without the webhook's path, which is often a secret
 */
export async function deliver(target: Target, letter: Letter, settings: AlarmSettings): Promise<void> {
  const { ca, sendmail, smtp } = settings
  if (target.command !== undefined) await run(target.command, letter)
  else if (target.mail === undefined)
    await request(new URL(target.webhook!), { body: JSON.stringify(webhookBody(target, letter)) }, settings)
  else if (smtp === undefined) await mailByProgram(target.mail, letter, sendmail)
  else await mailBySmtp(target.mail, letter, smtp, ca)
}

/** Runs the command of an alarm target, such as an SMS sender, with the message on its standard input. */
function run([program = '', ...args]: readonly string[], { subject, text }: Letter): Promise<void> {
  return feed(program, args, { input: `${subject}\n${text}\n`, about: program })
}

/** Sends a mail through a program like sendmail. That program takes the sender from its own configuration. */
async function mailByProgram(to: string, { subject, text }: Letter, sendmail: string): Promise<void> {
  const { createTransport } = await import('nodemailer')
  const composer = createTransport({ streamTransport: true, buffer: true, newline: 'unix', ...TEXT_ONLY })
  const { message } = await composer.sendMail({ to, subject, text, headers: HEADERS })
  await feed(sendmail, ['-t', '-oi'], { input: String(message), about: `${to}: ${sendmail}` })
}

async function mailBySmtp(
  to: string,
  { subject, text }: Letter,
  smtp: Smtp,
  ca: string | undefined,
): Promise<void> {
  const { user } = smtp
  const url = new URL(smtp.url)
  const transport = await transportTo(smtp, ca)
  try {
    const from = smtp.from ?? (user?.includes('@') ? user : to)
    await transport.sendMail({ from, to, subject, text, headers: HEADERS })
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    // A mail server may quote the password when it refuses a login, so only its status code is shown.
    const status = (error as { responseCode?: number }).responseCode ?? code
    const hint =
      code === 'ETLS' && user === undefined ? ' (for a relay without TLS, set smtp.tls: false)' : ''
    const reason = code === 'EAUTH' ? `the server refuses smtp.user or smtp.password (${status})` : message
    throw new Error(`${to}: ${url.host}: ${reason}${hint}`)
  } finally {
    transport.close()
  }
}

/** Returns true if the mail server answers, but cannot begin TLS. The check sends no mail. */
export async function lacksTls(smtp: Smtp): Promise<boolean> {
  const transport = await transportTo(smtp, undefined)
  try {
    await transport.verify()
    return false
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ETLS'
  } finally {
    transport.close()
  }
}

async function transportTo(smtp: Smtp, ca: string | undefined) {
  const { createTransport } = await import('nodemailer')
  const { password, tls, user } = smtp
  const url = new URL(smtp.url)
  const secure = url.protocol === 'smtps:'
  return createTransport({
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port) || (secure ? 465 : 25),
    secure,
    requireTLS: tls,
    ignoreTLS: !tls,
    ...(ca !== undefined && { tls: { ca: [...getCACertificates(), ca] } }),
    ...(user !== undefined && password !== undefined && { auth: { user, pass: password } }),
    dnsTimeout: PATIENCE_MS,
    connectionTimeout: PATIENCE_MS,
    greetingTimeout: PATIENCE_MS,
    socketTimeout: PATIENCE_MS,
    ...TEXT_ONLY,
  })
}

async function feed(
  program: string,
  args: readonly string[],
  { about, input }: { readonly input: string; readonly about: string },
): Promise<void> {
  if (process.platform === 'win32' && /\.(bat|cmd)$/i.test(program))
    throw new Error(`${about}: a batch file needs cmd.exe; expected command: [cmd, /c, call, ${program}]`)
  const signal = AbortSignal.timeout(PATIENCE_MS)
  const failure = await runUserCommand([program, ...args], { input, keepsErrors: true, signal })
  if (failure === undefined) return
  const reasons = {
    start: `spawn ${program} ${failure.code}`,
    exit: failure.errors || `exit code ${failure.code}`,
    aborted: `no answer within ${PATIENCE_MS / 1_000} s`,
  }
  throw new Error(`${about}: ${reasons[failure.cause]}`)
}

/**
 * Tells the watcher, an outside monitoring service, that the cluster works.
 * It sends a GET, which healthchecks.io and all versions of Uptime Kuma accept.
 * @throws Error without the URL's path, which is a secret
 */
export async function sendSignOfLife(watcher: string, settings: AlarmSettings): Promise<void> {
  const url = new URL(watcher)
  const answer = await request(url, { method: 'GET', body: '' }, settings)
  // healthchecks.io answers an unknown URL with status 200 and this text.
  if (answer.trim() === 'OK (not found)')
    throw new Error(`${url.host}: the watcher does not know this address`)
}

async function request(
  url: URL,
  content: { readonly method?: 'GET'; readonly body: string },
  { ca, proxy, proxyLogin }: AlarmSettings,
): Promise<string> {
  const { httpFetch } = await import('@tranca/node/internal/http-fetch')
  try {
    const { body, status } = await httpFetch(url.href, {
      ...content,
      sizeMax: ANSWER_SIZE_MAX,
      signal: AbortSignal.timeout(PATIENCE_MS),
      proxy: { url: proxy, login: proxyLogin, ca },
    })
    if (status < 200 || status > 299) throw new Error(`status ${status}`)
    return body
  } catch (error) {
    const { code, message, name } = error as NodeJS.ErrnoException
    // If all addresses of a host fail, Node's error has a code and no message.
    const reason = name === 'AbortError' ? `no answer within ${PATIENCE_MS / 1_000} s` : message || code
    throw new Error(`${url.host}: ${reason}`)
  }
}
