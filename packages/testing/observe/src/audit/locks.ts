import { type Call, doneAs, nameOf } from '../record/history.ts'
import { counted, Findings, type Rule, type RuleVerdict } from './finding.ts'
import type { Holding, Holdings } from './holding.ts'

/** An exclusive holder is alone: the certain holdings of different users never overlap, except if both are shared. */
export function auditLocks({ locks }: Holdings): RuleVerdict {
  return auditExclusion('lockTwice', 'lock', locks)
}

export function auditCodes({ codes }: Holdings): RuleVerdict {
  return auditExclusion('codeTwice', 'code', codes)
}

/** Nobody loses a lock or code while its session lives: whoever gives it back had it until then. */
export function auditKept({ locks, codes, shortfalls }: Holdings): RuleVerdict {
  const findings = new Findings('holdingsKept')
  for (const { by, held, released } of shortfalls) {
    findings.add(`${nameOf(by)} held ${held}, and ${by.request.op} found ${released} to give back`)
  }
  return findings.verdict(counted(locks.length + codes.length, 'grant'))
}

function auditExclusion(rule: Rule, thing: string, holdings: readonly Holding[]): RuleVerdict {
  const findings = new Findings(rule)
  const byName = new Map<string, Holding[]>()
  for (const holding of holdings) {
    byName.getOrInsert(holding.name, []).push(holding)
  }
  for (const [name, list] of byName) {
    list.sort((a, b) => a.fromMs - b.fromMs)
    let exclusive: Holding | undefined
    let shared: Holding | undefined
    for (const holding of list) {
      if (exclusive !== undefined && exclusive.toMs > holding.fromMs) accuse(name, exclusive, holding)
      if (holding.mode === 'exclusive') {
        if (shared !== undefined && shared.toMs > holding.fromMs) accuse(name, shared, holding)
        if (exclusive === undefined || holding.toMs > exclusive.toMs) exclusive = holding
      } else if (shared === undefined || holding.toMs > shared.toMs) shared = holding
    }
  }

  function accuse(name: string, first: Holding, second: Holding): void {
    const togetherMs = Math.min(first.toMs, second.toMs) - second.fromMs
    findings.add(
      `${thing} ${name}: held by ${nameOf(first.by)} (${first.mode}) and by ${nameOf(second.by)} ` +
        `(${second.mode}) at the same time, for at least ${togetherMs.toFixed(3)} ms`,
    )
  }

  return findings.verdict(`${counted(holdings.length, 'grant')} of ${counted(byName.size, thing)}`)
}

function tokenOf(call: Call): number {
  const done =
    doneAs(call, 'lock.acquire') ?? doneAs(call, 'license.checkout') ?? doneAs(call, 'license.lease')
  return done?.result.token ?? Number.NaN
}

/**
 * One counter issues the tokens of the whole ledger. So if one request began after the answer to another one, its token
 * is larger, even if the names differ. No two grants have the same token.
 */
export function auditTokens({ fresh }: Holdings): RuleVerdict {
  const findings = new Findings('tokensGrow')
  const seen = new Map<number, Call>()
  for (const call of fresh) {
    const token = tokenOf(call)
    const other = seen.get(token)
    if (other !== undefined)
      findings.add(`token ${token} was given to ${nameOf(other)} and to ${nameOf(call)}`)
    seen.set(token, call)
  }
  const byReturn = [...fresh].sort((a, b) => a.returnMs - b.returnMs)
  let next = 0
  let largest: Call | undefined
  for (const call of fresh) {
    for (;;) {
      const earlier = byReturn[next]
      if (earlier === undefined || earlier.returnMs >= call.callMs) break
      if (largest === undefined || tokenOf(earlier) > tokenOf(largest)) largest = earlier
      next++
    }
    if (largest !== undefined && tokenOf(largest) > tokenOf(call)) {
      findings.add(
        `token ${tokenOf(call)} was given to ${nameOf(call)} after ${nameOf(largest)} had token ${tokenOf(largest)}`,
      )
    }
  }
  return findings.verdict(counted(fresh.length, 'token'))
}
