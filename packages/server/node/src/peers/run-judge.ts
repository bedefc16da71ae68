import { limits } from '../limits.ts'
import type { PeerAnswer } from './ask.ts'
import type { Hello, Refused } from './greeting.ts'
import type { CurrentRuns } from './runs.ts'

/**
 * The result of verifying a process that claims to be a member: undefined if the claim is true, and otherwise the
 * refusal.
 */
export type RunVerdict = Refused | undefined

/** The dependencies of `RunJudge`, which verifies that a connecting process really is the member it claims to be. */
export interface JudgePorts {
  nowMs(): number
  /** Returns the member's address from the ledger, or from the configuration while the ledger has no members. */
  onRecord(id: number): string | undefined
  /** Connects to the address and asks which process listens there. Calls `answered` once with the result. */
  ask(address: string, answered: (answer: PeerAnswer) => void): void
  /** Called when a new process has replaced the previous process of member `id`. */
  replaced(id: number): void
}

/**
 * Decides which process is the real holder of a member id (docs/internals/members.md, "Which process is a member"). A
 * greeting (handshake) proves nothing, because a process with a copy of the data directory sends the same greeting. The
 * proof is which process responds at an address, because only one process can listen there:
 *
 * 1. The process that responds at the member's last verified address, or at its address in the ledger, is the member.
 * 2. If no process with that id responds there, and the member has been silent for some election timeouts, the address
 * in the greeting is tried. If the sender responds there, it is the member and has moved.
 */
export class RunJudge {
  readonly #runs: CurrentRuns
  readonly #ports: JudgePorts
  /**
   * The identity checks in progress, keyed by member id. For each id, one process is checked at a time, and `waiting`
   * has the callbacks that wait for the result.
   */
  readonly #pendingChecks = new Map<number, { run: string; waiting: ((verdict: RunVerdict) => void)[] }>()

  constructor(runs: CurrentRuns, ports: JudgePorts) {
    this.#runs = runs
    this.#ports = ports
  }

  /**
   * Verifies that the sender of a greeting (handshake) is the member it claims to be. Calls `done` at once for a known
   * process, and otherwise after connecting to the member's address.
   */
  judge(hello: Hello, done: (verdict: RunVerdict) => void): void {
    const { id, run } = hello
    if (this.#runs.isCurrent(id, run)) return done(undefined)
    const trial = this.#pendingChecks.get(id)
    if (trial?.run === run) {
      if (trial.waiting.length < limits.trialWaitersMax) return void trial.waiting.push(done)
      return done(unproved(`${limits.trialWaitersMax} greetings of this process wait already`))
    }
    if (trial) return done(unproved('another process claims to be this member, and is being checked'))
    const waiting = [done]
    this.#pendingChecks.set(id, { run, waiting })
    this.#try(hello, (verdict) => {
      this.#pendingChecks.delete(id)
      for (const one of waiting) one(verdict)
    })
  }

  /**
   * Verifies the process that responded when the local member connected to `address`. Returns undefined if that process
   * is accepted as the member, and otherwise the refusal.
   */
  met(who: Hello, address: string): RunVerdict {
    const { id, run } = who
    const current = this.#runs.of(id)
    const nowMs = this.#ports.nowMs()
    if (current?.run === run) {
      current.heardMs = nowMs
      return undefined
    }
    const isWhereItWas = address === (current?.address ?? this.#ports.onRecord(id) ?? address)
    if (!isWhereItWas && !this.#runs.isSilent(id, nowMs)) {
      return unproved(
        `another process answers at ${address} than ${current ? `at ${current.address}` : 'where it is expected'}`,
      )
    }
    this.#take(who, address)
    return undefined
  }

  #try(hello: Hello, done: (verdict: RunVerdict) => void): void {
    const { id, run, peer } = hello
    const place = this.#runs.of(id)?.address ?? this.#ports.onRecord(id) ?? peer
    this.#ports.ask(place, (answer) => {
      const other = 'who' in answer && answer.who.id === id ? answer.who : undefined
      if (other) {
        this.#take(other, place)
        return done(other.run === run ? undefined : anotherRun(place))
      }
      // Accept the process if it was verified over another network path while this identity check waited for a
      // response.
      if (this.#runs.isCurrent(id, run)) return done(undefined)
      const why = 'who' in answer ? `member ${answer.who.id} answers` : answer.failure
      if (peer === place) return done(unproved(`${place}: ${why}`))
      if (!this.#runs.isSilent(id, this.#ports.nowMs())) {
        return done(unproved(`the process at ${place} may still be there (${why})`))
      }
      this.#tryClaim(hello, done)
    })
  }

  #tryClaim(hello: Hello, done: (verdict: RunVerdict) => void): void {
    const { id, run, peer } = hello
    this.#ports.ask(peer, (answer) => {
      // While this identity check waited for a response, a process with this member id may have responded at another
      // address. In that case, accept the connecting process only if it is that process.
      if (!this.#runs.isSilent(id, this.#ports.nowMs())) {
        return done(this.#runs.isCurrent(id, run) ? undefined : unproved('another process was heard from'))
      }
      if ('failure' in answer) return done(unproved(`${peer}: ${answer.failure}`))
      if (answer.who.id !== id || answer.who.run !== run) {
        return done(unproved(`another process answers at ${peer}, the address that it claims`))
      }
      this.#take(hello, peer)
      done(undefined)
    })
  }

  #take({ id, run }: Hello, address: string): void {
    if (this.#runs.take(id, { run, address, heardMs: this.#ports.nowMs() })) this.#ports.replaced(id)
  }
}

function unproved(words: string): Refused {
  return { code: 'unproved', words }
}

function anotherRun(address: string): Refused {
  return { code: 'anotherRun', words: `another process runs as this member and answers at ${address}` }
}
