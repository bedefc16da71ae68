import type { Core } from '../core.ts'
import { RULE_VERSIONS_MAX } from '../limits.ts'
import type { Row, RowKey } from '../rows.ts'
import type { RuleVersionRow } from './row-shapes.ts'

/**
 * The limit on the total number of license rules in all stored versions. It is enough for two versions of the largest
 * allowed size.
 */
const VERSIONED_RULES_MAX = 20_000

/** One stored version of the administrator's license rules. Stored as row `V/<version>`. */
class RuleVersion implements Row<'V', RuleVersionRow> {
  readonly view: RuleVersionRow
  dirtyAt = -1
  stored = false
  gone = false

  constructor(view: RuleVersionRow) {
    this.view = view
  }

  rowKey(): RowKey<'V'> {
    return `V/${this.view.id}`
  }

  rowValue(): RuleVersionRow {
    return this.view
  }
}

/**
 * The latest versions of the administrator's license rules, including the current one. They let administrators see who
 * changed what, and return to an earlier version.
 */
export class RuleVersions {
  /** The stored versions of the license rules, oldest first. */
  readonly #versions: RuleVersion[] = []
  #rules = 0

  record(core: Core, view: RuleVersionRow): void {
    const version = new RuleVersion(view)
    this.#add(version)
    core.rows.mark(version)
    while (this.#isOver()) {
      const oldest = this.#versions.shift()!
      this.#rules -= oldest.view.rules.length
      core.rows.remove(oldest)
    }
  }

  /** Returns the stored versions of the license rules, newest first. */
  list(): readonly RuleVersionRow[] {
    return this.#versions.map(({ view }) => view).reverse()
  }

  all(): Iterable<Row<'V', RuleVersionRow>> {
    return this.#versions
  }

  /** Restores one stored version of the license rules. Versions must be restored oldest first. */
  restore(view: RuleVersionRow): void {
    const version = new RuleVersion(view)
    version.stored = true
    this.#add(version)
  }

  #add(version: RuleVersion): void {
    this.#versions.push(version)
    this.#rules += version.view.rules.length
  }

  #isOver(): boolean {
    const { length } = this.#versions
    return length > RULE_VERSIONS_MAX || (length > 1 && this.#rules > VERSIONED_RULES_MAX)
  }
}
