import { readAcceptedBody } from '@tranca/license-key'
import type { LicenseRule } from '../contract.ts'
import { Core } from '../core.ts'
import { Session, type SessionFields } from '../graph.ts'
import type { Deadline } from '../license/deadline.ts'
import { HOUR_MS } from '../license/hours.ts'
import { keyInstalled } from '../license/install.ts'
import { checkRules } from '../license/rules.ts'
import { siteDelegate } from '../license/site-admin.ts'
import { takeOver } from '../license/take-over.ts'
import type { Limits } from '../limits.ts'
import { restoreRows } from '../restore.ts'
import { DONE, type Result } from '../result.ts'
import type { Prefix, RowEntry } from '../rows.ts'
import { State } from '../state.ts'
import { tables } from '../tables.ts'
import type { LicenseChange, Steps } from './types.ts'

/**
 * The prefixes of the ledger tables that a preview copies: those that define which license units may be granted. Their
 * size does not depend on the number of holders.
 */
const TERMS: readonly Prefix[] = ['x', 'I', 'i', 'v', 'p', 'S']
const NEVER_MS = Number.MAX_SAFE_INTEGER

/**
 * The placeholder session for simulated requests of parties that have no session: the administrator, sites, borrowers
 * and named users.
 */
export const NO_SESSION: SessionFields = {
  id: 0,
  key: '',
  namespace: '',
  client: '',
  installation: 'production',
  ttlMs: 0,
  lockDelayMs: 0,
  codesMax: 0,
  openedMs: 0,
}

/** A copy of a ledger's license keys, rules and sites at one moment, without any holders. */
export interface ScratchInput {
  readonly rows: readonly RowEntry[]
  readonly rules: readonly LicenseRule[]
  readonly limits: Limits
  readonly timeMs: number
  readonly wallMs: number
}

/**
 * Copies the license keys, rules and sites of the real ledger for a preview.
 *
 * @param wallMs the current time. The ledger's clock advances only with log entries, so it may be up to one hour
 *   behind.
 */
export function termsOf(state: State, wallMs: number): ScratchInput {
  const { core, licenses } = state
  const rows: RowEntry[] = TERMS.flatMap((prefix) =>
    [...tables[prefix].rows(state)].map((row) => ({ key: row.rowKey(), value: row.rowValue() })),
  )
  const { delegated } = licenses
  if (delegated.exists) {
    // Treat the license units that this site has borrowed from its central cluster as never ending, because the site
    // renews them.
    const units = delegated
      .list()
      .filter((unit) => delegated.leftMs(unit) > 0)
      .map((unit) => ({ ...unit, untilMs: NEVER_MS, endMs: NEVER_MS }))
    rows.push({ key: delegated.rowKey(), value: { ...delegated.rowValue(), units } })
  }
  const timeMs = core.timeMs + Math.min(Math.max(0, wallMs - core.wallMs), HOUR_MS)
  return { rows, rules: licenses.book.rules, limits: { ...core.limits, usageDays: 0 }, timeMs, wallMs }
}

/**
 * A temporary ledger for a preview. It has the license keys, rules and sites of the real ledger, but initially no
 * holders.
 */
export class Scratch {
  readonly state: State
  #rules: readonly LicenseRule[]

  constructor({ rows, rules, limits, timeMs, wallMs }: ScratchInput) {
    this.state = new State(new Core({ answer: () => {}, event: () => {} }, limits), takeOver)
    this.#rules = rules
    restoreRows(this.state, rows)
    this.advance(timeMs)
    this.state.core.wallMs = wallMs
  }

  /**
   * Applies a license change to the temporary ledger, and returns the command's result. New license rules are only
   * validated and stored; they take effect after {@link applyRules}.
   */
  apply(change: LicenseChange): Result {
    const { state } = this
    if (change.op === 'license.rules') {
      this.#rules = change.rules
      return checkRules(change.rules) ?? DONE
    }
    if (change.op === 'site.delegate') {
      const session = new Session(NO_SESSION)
      const found = siteDelegate.look(state, session, change)
      return found.ok ? siteDelegate.take(state, session, change, found, 0) : found
    }
    // In an activation, the vendor's response gives the cluster its installation id together with the license key. So
    // if the key is for a pending activation, complete that activation first.
    const begun = state.activation.identity?.begun
    const read = begun && readAcceptedBody(change.body)
    if (begun && read?.ok && read.body.installationId === begun.installationId)
      state.activation.answered(begun.nonce, undefined)
    return keyInstalled(state, change)
  }

  /**
   * Advances the temporary ledger's cluster time and wall clock to the cluster time `timeMs`, and fires the timers that
   * become due.
   */
  advance(timeMs: number): void {
    const { core, hardlocks } = this.state
    const moveTo = (ms: number): void => {
      core.wallMs += Math.max(0, ms - core.timeMs)
      core.timeMs = Math.max(ms, core.timeMs)
    }
    for (let due = core.timers.popDue(timeMs); due !== undefined; due = core.timers.popDue(timeMs)) {
      const deadline = due as Deadline
      moveTo(deadline.deadlineMs)
      deadline.fire()
    }
    moveTo(timeMs)
    // Assume that the hardlock (USB or TPM key) is present. Only the members can check whether they have the hardlock
    // that a license key requires.
    hardlocks.excusedMs = NEVER_MS
  }

  /**
   * Applies the license rules to all pools. It yields after each pool, because thousands of rules may apply to one
   * pool.
   */
  *applyRules(): Steps {
    const { licenses } = this.state
    licenses.book.rules = this.#rules
    for (const pool of licenses.catalog.poolList) {
      licenses.refit(pool)
      yield
    }
  }
}

/**
 * Builds a temporary ledger with the license change applied, advanced to the cluster time `timeMs`. The caller must
 * have checked that the change is accepted.
 */
export function* scratchAt(
  terms: ScratchInput,
  change: LicenseChange | undefined,
  timeMs: number,
): Steps<State> {
  const scratch = new Scratch(terms)
  yield
  if (change !== undefined) scratch.apply(change)
  yield
  scratch.advance(timeMs)
  yield* scratch.applyRules()
  return scratch.state
}
