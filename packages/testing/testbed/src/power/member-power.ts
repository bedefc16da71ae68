import type { Random } from '@tranca/tool'
import { command } from '../network/command.ts'
import { LoggedDisk } from './logged-disk.ts'

/** The disks of all members, which lose their power together. */
export class MemberPower {
  readonly #disks: LoggedDisk[] = []

  /** @param folders the empty data directory of each member, by its name */
  async mount(place: string, folders: ReadonlyMap<string, string>): Promise<void> {
    for (const [name, folder] of folders) {
      this.#disks.push(await LoggedDisk.make(command, `${place}/${name}`, folder))
    }
  }

  /** From now on, each moment is one at which a member had a whole directory. */
  settled(): void {
    for (const disk of this.#disks) disk.settled()
  }

  /**
   * What a power cut leaves of each disk. Before the power is back, `look` is called with what earlier cuts would have
   * left, as often as said for each disk.
   */
  async cut(random: Random, looks: number, look: (folder: string) => Promise<void>): Promise<void> {
    const moments = this.#disks.map((disk) => disk.moment)
    for (const [at, disk] of this.#disks.entries()) {
      await disk.cut(moments[at]!, random)
      for (let time = 0; time < looks; time++) await disk.afterFlush(moments[at]!, random, look)
      await disk.plugIn()
    }
  }

  async remove(): Promise<void> {
    for (const disk of this.#disks.splice(0)) await disk.remove()
  }
}
