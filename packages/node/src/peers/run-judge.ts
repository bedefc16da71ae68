import { limits } from '../limits.ts'
import type { Answer } from './ask.ts'
import type { Hello, Refused } from './greeting.ts'
import type { CurrentRuns } from './runs.ts'

/** `undefined`: it is the process that it says. */
export type RunVerdict = Refused | undefined

/** The functions that a judge needs. */
export interface JudgePorts {
  nowMs(): number
  /** Where the ledger, or a configuration without one, has the member. */
  onRecord(id: number): string | undefined
  /** Dials the address and tells who answered; calls back once. */
  ask(address: string, answered: (answer: Answer) => void): void
  /** Another run than before is this member now. */
  replaced(id: number): void
}

/**
 * Judges which process a member is (docs/internals/members.md, "Which process is a member"). A greeting proves nothing: a copy of a
 * directory greets like its original. What counts is who answers at an address, because an address holds one process:
 *
 * 1. whoever answers where the member was last met, or where the ledger has it, is the member;
 * 2. only if nobody of that id answers there, and nothing came from it for some election time-outs, whoever answers at
 *    the address that the greeting claims is the member, and has moved.
 */
export class RunJudge {
  readonly #runs: CurrentRuns
  readonly #ports: JudgePorts
  /** Greetings on trial by id: one process at a time, and everybody who waits for its verdict. */
  readonly #trials = new Map<number, { run: string; waiting: ((verdict: RunVerdict) => void)[] }>()

  constructor(runs: CurrentRuns, ports: JudgePorts) {
    this.#runs = runs
    this.#ports = ports
  }

  /** Somebody greets: calls back at once, or after some dialing. */
  judge(hello: Hello, done: (verdict: RunVerdict) => void): void {
    const { id, run } = hello
    if (this.#runs.isCurrent(id, run)) return done(undefined)
    const trial = this.#trials.get(id)
    if (trial?.run === run) {
      if (trial.waiting.length < limits.trialWaitersMax) return void trial.waiting.push(done)
      return done(unproved(`${limits.trialWaitersMax} greetings of this process wait already`))
    }
    if (trial) return done(unproved('another process claims to be this member, and is being checked'))
    const waiting = [done]
    this.#trials.set(id, { run, waiting })
    this.#try(hello, (verdict) => {
      this.#trials.delete(id)
      for (const one of waiting) one(verdict)
    })
  }

  /** This node dialed `address` and met a process there. */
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
      // Meanwhile this node may have met it by another path.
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
      // Meanwhile the one that was looked for may have been met elsewhere.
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
