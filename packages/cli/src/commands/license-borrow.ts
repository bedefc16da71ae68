import { unlinkSync, writeFileSync } from 'node:fs'
import { RefusedError, type Session } from '@tranca/client'
import { verifyBorrowToken } from '@tranca/license-key'
import { limits as wireLimits } from '@tranca/protocol'
import { MODE_SECRET, writeNewFile } from '@tranca/tool/internal/secret-file'
import type { SentenceData } from '@tranca/tool/sentences'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { CliError, complaint, failed } from '../errors.ts'
import { readGiven } from '../given-files.ts'
import { collectFor } from '../lists.ts'
import { parseEnd, parseMoment } from '../moments.ts'
import { rowLimit, warnOfMore } from '../pages.ts'
import { type HolderOptions, holdersWanted, installationOf, productOf } from './license-options.ts'

export function addLicenseBorrow(kit: Kit, license: Command): void {
  leaf(
    kit,
    license,
    {
      name: 'borrow',
      help: 'help.license.borrow',
      args: [
        ['<product>', 'argument.product'],
        ['<user>', 'argument.user'],
      ],
      options: [
        ['--until <moment>', 'option.until'],
        ['--group <name>', 'option.loanGroup'],
        ['--out <file>', 'option.tokenOut'],
        ['--installation <type>', 'option.installation', 'production'],
      ],
      shared: 'namespace',
      examples: [
        'tranca license borrow 4000 ana --until 2026-12-24 --out ana.token',
        'tranca license borrow 4000 ana --until 2026-12-24T18:00 > ana.token',
        'tranca license borrow 4007 ana --until 2026-12-24 --installation development -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    borrow,
  )
  leaf(
    kit,
    license,
    {
      name: 'token',
      help: 'help.license.token',
      args: [['<borrow>', 'argument.borrow']],
      options: [['--out <file>', 'option.tokenOut']],
      shared: 'nodes',
      examples: [
        'tranca license token B814 --out ana.token',
        'tranca license token B814 > ana.token',
        'tranca license token B814 -o json',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    tokenAgain,
  )
  leaf(
    kit,
    license,
    {
      name: 'return',
      help: 'help.license.return',
      args: [['<borrow>', 'argument.borrow']],
      shared: 'namespace',
      examples: [
        'tranca license return B814',
        'tranca license return B814 -o json',
        'tranca license return B814 --timeout 30s',
      ],
      exits: ['ok', 'refused', 'usage', 'unreachable', 'timeout'],
    },
    giveBack,
  )
  leaf(
    kit,
    license,
    {
      name: 'borrowed',
      help: 'help.license.borrowed',
      options: [
        ['--product <number>', 'option.product'],
        ['--user <name>', 'option.user'],
        ['--limit <count>', 'option.limit', '1000'],
      ],
      shared: 'nodes',
      examples: [
        'tranca license borrowed',
        'tranca license borrowed --user ana',
        'tranca license borrowed --product 4000 -o json',
      ],
      exits: ['ok', 'usage', 'unreachable'],
    },
    borrowed,
  )
  leaf(
    kit,
    license,
    {
      name: 'check-token',
      help: 'help.license.checkToken',
      args: [['<file>', 'argument.tokenFile']],
      options: [['--public-key <file>', 'option.publicKey']],
      shared: 'output',
      examples: [
        'tranca license check-token ana.token --public-key borrow-public.pem',
        'tranca license check-token ana.token --public-key borrow-public.pem -o json',
        'tranca license check-token ana.token --public-key borrow-public.pem && echo granted',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    checkToken,
  )
}

interface BorrowOptions {
  readonly until?: string
  readonly group?: string
  readonly out?: string
  readonly installation?: string
}

async function borrow(
  context: Context,
  options: BorrowOptions,
  productText: string,
  user: string,
): Promise<void> {
  const { out, io, timeoutMs: deadlineMs } = context
  const product = productOf('<product>', productText)
  const { out: file, group, until: end } = options
  if (end === undefined) throw complaint('noUntil')
  let until = parseEnd('--until', end, io.now())
  if (until <= io.now()) throw complaint('untilPast', { until: end })
  const installation = installationOf(options.installation)
  const work = async (session: Session): Promise<void> => {
    // Create the file before borrowing the unit, because a borrow token cannot be taken back once it is issued.
    if (file !== undefined) writeToken(file, '')
    const request = () => session.owner(context.owner).borrow(product, { user, group, until, deadlineMs })
    const borrowing = request().catch((error: unknown) => {
      until = latestEnd(error, end, io.now())
      return request()
    })
    const unit = await borrowing.catch((error: unknown) => {
      if (file !== undefined) unlinkSync(file)
      throw error
    })
    if (file !== undefined) writeFileSync(file, unit.token)
    const { borrow: id, token } = unit
    const askedMs = until
    until = Math.min(until, Date.parse((JSON.parse(token) as { body: { until: string } }).body.until))
    if (until < askedMs) out.warn('say.borrowShortened', { until: formatMoment(until) })
    out.data({ borrow: id, product, user, untilMs: until, token }, () => {
      if (options.out === undefined) out.raw(token)
      out.say('say.borrowed', { borrow: id, product, user, until: formatMoment(until) })
    })
  }
  await context.withSession(work, installation && { installation })
}

/**
 * Handles the refusal of a borrowing that would end too late.
 * Returns the latest allowed end if that is on the day that `--until` names, and throws otherwise.
 */
function latestEnd(error: unknown, text: string, nowMs: number): number {
  if (!(error instanceof RefusedError) || error.detail.field !== 'untilWallMs') throw error
  const expectation = error.detail.expectation as SentenceData | undefined
  const lastMs = Math.floor(Number(expectation?.values.max))
  if (!(lastMs < parseEnd('--until', text, nowMs))) throw error
  if (parseMoment('--until', text, nowMs) <= lastMs) return lastMs
  const values = { until: text, max: formatMoment(lastMs) }
  if (expectation?.code === 'beforeLicenseEnd') throw complaint('untilAfterLicense', values)
  throw complaint('untilTooFar', { ...values, days: wireLimits.borrowDaysMax })
}

/** Prints a lost borrow token again, unchanged. */
async function tokenAgain(context: Context, options: { out?: string }, borrow: string): Promise<void> {
  const { out } = context
  const { token } = await context.ask({ op: 'license.borrowToken', borrow })
  if (options.out !== undefined) writeToken(options.out, token)
  out.data({ borrow, token }, () => {
    if (options.out === undefined) out.raw(token)
  })
}

/** Writes a borrow token to a new file. An existing file is refused, because it may be another user's token. */
function writeToken(file: string, token: string): void {
  try {
    writeNewFile(file, token, MODE_SECRET, { flush: false })
  } catch (error) {
    throw failed(`--out: ${file}`, error)
  }
}

async function giveBack(context: Context, _options: object, id: string): Promise<void> {
  const { out, timeoutMs: deadlineMs } = context
  // An id with a dash has the borrower's proof in it. Without that proof, only an administrator may return the unit.
  const op = id.includes('-') ? 'license.returnBorrowed' : 'license.recall'
  const result = await context.withSession((session) => session.request({ op, borrow: id }, { deadlineMs }))
  const { countsUntilMs } = result
  out.data({ borrow: id, ...result }, () => {
    out.say('say.borrowReturned', { borrow: id, ...result })
    if (countsUntilMs !== undefined) out.say('say.borrowCounts', { until: formatMoment(countsUntilMs) })
  })
}

async function borrowed(context: Context, options: HolderOptions): Promise<void> {
  const { out } = context
  const limit = rowLimit(options.limit)
  const wanted = holdersWanted(options)
  const { rows, total } = await context.withAdmin((admin) =>
    collectFor(context)(admin, { op: 'license.borrowed', ...wanted }, 'borrows', { limit }),
  )
  out.data(rows, () => {
    out.table(
      ['borrow', 'product', 'name', 'installation', 'user', 'since', 'until', 'returned'],
      rows.map((each) => [
        each.borrow,
        each.product,
        each.name,
        out.word(each.installation),
        each.user,
        formatMoment(each.sinceMs),
        formatMoment(each.untilMs),
        each.returned === true ? out.word('yes') : undefined,
      ]),
    )
  })
  warnOfMore(out, limit, total)
}

const causeOf = {
  damaged: 'tokenDamaged',
  unknownFormat: 'tokenDamaged',
  invalid: 'tokenDamaged',
  otherInstallation: 'tokenOther',
  expired: 'tokenExpired',
} as const

async function checkToken(context: Context, options: { publicKey?: string }, file: string): Promise<void> {
  const { out, io } = context
  if (options.publicKey === undefined) throw complaint('noPublicKey')
  const publicKey = readGiven('--public-key', options.publicKey)
  const checked = verifyBorrowToken(readGiven('<file>', file), publicKey, io.now())
  if (!checked.ok) {
    const { cause, detail } = checked
    throw new CliError(causeOf[cause], `${file}: ${cause}: ${detail.field}`, { ...detail })
  }
  const { body } = checked.token
  out.data(checked.token, () => {
    const until = formatMoment(Date.parse(body.until))
    const { product, user, borrow: id, installationId } = body
    out.line(context.texts.get('say.tokenGood', { product, user, until, borrow: id, installationId }))
  })
}
