import type { Complain } from './checker.ts'

/** The virtual address is never at two machines, whatever their members believe. */
export class OneOwner {
  readonly #complain: Complain

  constructor(complain: Complain) {
    this.#complain = complain
  }

  /** @param owners machines whose kernels have the address at this moment */
  look(owners: readonly string[]): void {
    if (owners.length > 1) this.#complain(`${owners.join(' and ')} have the address`)
  }
}
