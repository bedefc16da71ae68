import { isIPv6 } from 'node:net'
import { limits } from '../limits.ts'
import { execute, problemOf } from './command.ts'

/**
 * Tells the other machines the new place of the address (RFC 5227, section 3; RFC 4861, section 7.2.6). Without this, they
 * send to the old machine until their neighbor entry ages out, which takes longer than a session lives.
 */
export class Announcer {
  readonly #address: string
  readonly #device: string
  #isProgramThere = false
  /** The announcements since this machine took the address; undefined: it does not have the address. */
  #round: { timers: NodeJS.Timeout[]; isSent: boolean; failure?: string | undefined } | undefined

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
    if (this.#isProgramThere) return undefined
    const [program, argument, from] = isIPv6(this.#address)
      ? (['ndptool', '-h', 'libndp-tools'] as const)
      : (['arping', '-V', 'iputils-arping'] as const)
    const { error, stdout } = await execute(program, [argument])
    if (error?.code === 'ENOENT') return `${program} is not installed: it is in Debian's package ${from}`
    // Debian's package "arping" has another program of this name. It would announce the machine's own address.
    if (/^ARPing \d/m.test(stdout))
      return `this arping is not the one of iputils: install Debian's package ${from}`
    this.#isProgramThere = true
    return undefined
  }

  start(): void {
    this.stop()
    const timers = limits.announceAfterMs.map((afterMs) => setTimeout(() => void this.#send(), afterMs))
    this.#round = { timers, isSent: false }
  }

  /** Tries again if all announcements have failed so far. */
  retry(): void {
    if (this.failure !== undefined) void this.#send()
  }

  stop(): void {
    for (const timer of this.#round?.timers ?? []) clearTimeout(timer)
    this.#round = undefined
  }

  async #send(): Promise<void> {
    const round = this.#round!
    const [program, ...args] = isIPv6(this.#address)
      ? ['ndptool', '-t', 'na', '-U', '-T', this.#address, '-i', this.#device, 'send']
      : ['arping', '-q', '-U', '-c', '1', '-w', '1', '-I', this.#device, this.#address]
    const ended = await execute(program!, args)
    // Exit code 1 of arping means that nobody replied, and nobody replies to an announcement.
    const isUnanswered = program === 'arping' && ended.error?.code === 1 && ended.stderr === ''
    const problem = isUnanswered ? undefined : problemOf(program!, ended)
    if (problem === undefined) round.isSent = true
    else round.failure = problem.replace(/\s*\n\s*/g, '; ').slice(0, limits.reasonSizeMax)
  }
}
