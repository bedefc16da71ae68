import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The library of Debian's package `libfaketime`; `undefined` where it is not installed. */
function libraryOf(folder = '/usr/lib'): string | undefined {
  if (!existsSync(folder)) return undefined
  return readdirSync(folder)
    .map((architecture) => join(folder, architecture, 'faketime/libfaketimeMT.so.1'))
    .find((file) => existsSync(file))
}

/** Why no member's clock can be set apart from this machine's; `undefined` if it can. */
export async function whyNoClocks(): Promise<string | undefined> {
  return libraryOf() ? undefined : 'no faketime here; scripts/system-packages.sh installs it'
}

/**
 * Wall clocks of the members, as an administrator or a broken time server sets them. A preloaded library does this. The
 * clock that counts since the start of the machine goes on as always.
 */
export class MemberClocks {
  readonly #folder: string
  readonly #library: string

  private constructor(folder: string, library: string) {
    this.#folder = folder
    this.#library = library
  }

  /** Undefined where faketime is not installed. */
  static make(folder: string, members: readonly string[]): MemberClocks | undefined {
    const library = libraryOf()
    if (library === undefined) return undefined
    mkdirSync(folder, { recursive: true })
    const clocks = new MemberClocks(folder, library)
    for (const member of members) clocks.set(member, 0)
    return clocks
  }

  /** The beginning of a member's command line. */
  commandFor(member: string): readonly string[] {
    return [
      'env',
      `LD_PRELOAD=${this.#library}`,
      `FAKETIME_TIMESTAMP_FILE=${this.#file(member)}`,
      // In seconds: a new time counts after it.
      'FAKETIME_CACHE_DURATION=1',
      'FAKETIME_DONT_FAKE_MONOTONIC=1',
      'DONT_FAKE_MONOTONIC=1',
    ]
  }

  /** Ahead of the true time by so many seconds, or behind it. */
  set(member: string, seconds: number): void {
    this.#write(member, `${seconds < 0 ? '' : '+'}${seconds} x1`)
  }

  /** So many seconds pass for it in each true one, as if since its start. */
  run(member: string, rate: number): void {
    this.#write(member, `+0 x${rate}`)
  }

  /** In one step, because the member may read it at any moment. Without a rate, the last one would go on. */
  #write(member: string, time: string): void {
    const file = this.#file(member)
    writeFileSync(`${file}.new`, `${time}\n`)
    renameSync(`${file}.new`, file)
  }

  #file(member: string): string {
    return join(this.#folder, `${member}.time`)
  }
}
