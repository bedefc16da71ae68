import { isIPv6 } from 'node:net'
import { limits } from '../limits.ts'
import { execute, problemOf } from './command.ts'
import { perlAnnouncement } from './perl-announcement.ts'

/**
 * Tells the other machines the new place of the address (RFC 5227, section 3; RFC 4861, section 7.2.6). Without this, they
 * send to the old machine until their neighbor entry ages out, which takes longer than a session lives.
 */
export class Announcer {
  readonly #address: string
  readonly #device: string
  /** With its arguments, once it was found. */
  #program: readonly string[] | undefined
  /** The announcements since this machine took the address; undefined: it does not have the address. */
  #round: { timers: NodeJS.Timeout[]; isSent: boolean; failure?: string | undefined } | undefined
  #announcedMs = 0

  constructor(address: string, device: string) {
    this.#address = address
    this.#device = device
  }

  /** Why no announcement was sent since this machine took the address. */
  get failure(): string | undefined {
    return this.#round?.isSent ? undefined : this.#round?.failure
  }

  /** Says which program must be installed first. It looks again each time, so an installation needs no restart. */
  async missingProgram(): Promise<string | undefined> {
    if (this.#program !== undefined) return undefined
    const [address, device] = [this.#address, this.#device]
    const [program, question, from, args] = isIPv6(address)
      ? (['ndptool', '-h', 'libndp-tools', ['-t', 'na', '-U', '-T', address, '-i', device, 'send']] as const)
      : ([
          'arping',
          '-V',
          'iputils-arping',
          ['-q', '-U', '-c', '1', '-w', '1', '-I', device, address],
        ] as const)
    const { error, stdout } = await execute(program, [question])
    const isMissing = error?.code === 'ENOENT'
    // Debian's package "arping" has another program of this name. It would announce the machine's own address.
    if (!isMissing && !/^ARPing \d/m.test(stdout)) this.#program = [program, ...args]
    else if ((await execute('perl', ['-MSocket', '-e', ''])).error === null)
      this.#program = ['perl', '-e', perlAnnouncement, device, address]
    else if (isMissing) return `${program} is not installed: it is in Debian's package ${from}`
    else return `this arping is not the one of iputils: install Debian's package ${from}`
    return undefined
  }

  start(nowMs: number): void {
    this.stop()
    this.#announcedMs = nowMs
    const timers = limits.announceAfterMs.map((afterMs) => setTimeout(() => void this.#send(), afterMs))
    this.#round = { timers, isSent: false }
  }

  /** The address stays here. It is announced again now and then, and at once if all announcements have failed so far. */
  renewed(nowMs: number): void {
    if (this.#round === undefined) return
    if (this.failure === undefined && nowMs - this.#announcedMs < limits.announceEveryMs) return
    this.#announcedMs = nowMs
    void this.#send()
  }

  stop(): void {
    for (const timer of this.#round?.timers ?? []) clearTimeout(timer)
    this.#round = undefined
  }

  async #send(): Promise<void> {
    const round = this.#round!
    const missing = await this.missingProgram()
    if (missing !== undefined) round.failure = missing
    if (missing !== undefined || round !== this.#round) return
    const [program, ...args] = this.#program!
    const ended = await execute(program!, args)
    // Exit code 1 of arping means that nobody replied, and nobody replies to an announcement.
    const isUnanswered = program === 'arping' && ended.error?.code === 1 && ended.stderr === ''
    const problem = isUnanswered ? undefined : problemOf(program!, ended)
    // It may have been removed.
    if (ended.error?.code === 'ENOENT') this.#program = undefined
    if (problem === undefined) round.isSent = true
    else round.failure = problem.replace(/\s*\n\s*/g, '; ').slice(0, limits.reasonSizeMax)
  }
}
