import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { TrancaError } from './errors.ts'
import { checkOptions, EMPTY_NAMESPACE } from './known-options.ts'

const COMMAND = 'tranca dev --temporary'
/**
 * The limit on test namespaces that are open at one time and each run a separate server. Each server takes two
 * processes.
 */
const OWN_MEMBERS_MAX = 8

export interface EmptyNamespaceOptions {
  /**
   * The licensed products of the test server: the number of license units for each product id. They replace the
   * default, a sample license for product 4000. One unit serves one user in one business group.
   */
  readonly products?: Readonly<Record<number, number>> | undefined
  /** The date that sequences use to choose their period (such as the year), as `YYYY-MM-DD`. Default: today. */
  readonly date?: string | undefined
}

/**
 * The addresses and the namespace for a test's `Connector`. The namespace is on a server process that no other test
 * uses.
 */
export interface TestNamespace extends AsyncDisposable {
  readonly addresses: string[]
  readonly namespace: string
  /**
   * Sets the date that sequences use to choose their period (such as the year), as `YYYY-MM-DD`. Timeouts and leases
   * still follow the real time.
   */
  setDate(date: string): Promise<void>
  /** Stops the namespace's member (server process), and removes its data. Close the test's connectors first. */
  close(): Promise<void>
}

let shared: Promise<Member> | undefined
let ownMemberCount = 0

/**
 * Returns connection options for a new, empty namespace, for use in an application's tests. The namespace is on a real
 * member that has a sample license for product 4000. The first call starts that member with `tranca dev --temporary`
 * from the PATH. The member stops when this process exits.
 *
 * ```ts
 * const tranca = new Connector(await emptyNamespace())
 * ```
 *
 * @throws TrancaError `unreachable` if the member does not start
 */
export function emptyNamespace(): Promise<{ addresses: string[]; namespace: string }>
/**
 * Returns connection options for a new, empty namespace with the given licensed products and calendar date. These
 * settings apply to a whole cluster, so each call starts a separate server (member). Close the result at the end of the
 * test.
 *
 * @throws TrancaError `invalid` for a wrong option, or if eight namespaces from earlier calls with options are not
 *   closed yet; `unreachable` if the member does not start
 */
export function emptyNamespace(options: EmptyNamespaceOptions): Promise<TestNamespace>
export async function emptyNamespace(options?: EmptyNamespaceOptions): Promise<object> {
  const namespace = `test-${randomUUID()}`
  if (options === undefined) {
    shared ??= startMember()
    return { addresses: [...(await shared).addresses], namespace }
  }
  checkOptions('emptyNamespace', options, EMPTY_NAMESPACE)
  if (ownMemberCount >= OWN_MEMBERS_MAX) {
    const expected = `at most ${OWN_MEMBERS_MAX}: close each at the end of its test`
    throw new TrancaError(
      'invalid',
      `emptyNamespace: ${ownMemberCount + 1} open with options: expected ${expected}`,
    )
  }
  ownMemberCount += 1
  const starting = startMember()
  let closing: Promise<void> | undefined
  const close = (): Promise<void> => {
    closing ??= starting.then((member) => member.stop()).finally(() => (ownMemberCount -= 1))
    return closing
  }
  try {
    const { addresses, set } = await starting
    await set(options)
    const setDate = (date: string) => set({ date: String(date) })
    const test: TestNamespace = { addresses, namespace, setDate, close, [Symbol.asyncDispose]: close }
    // The object is passed to a connector, which would refuse enumerable methods as unknown options.
    return Object.defineProperties(test, { setDate: { enumerable: false }, close: { enumerable: false } })
  } catch (error) {
    await close()
    throw error
  }
}

interface Member {
  readonly addresses: string[]
  set(settings: EmptyNamespaceOptions): Promise<void>
  stop(): Promise<void>
}

async function startMember(): Promise<Member> {
  // Start the command through a shell, because on Windows `tranca` is a shell script.
  const child = spawn(COMMAND, { shell: true, stdio: ['pipe', 'pipe', 'inherit'] })
  child.on('error', () => child.stdout.push(null))
  // Ignore a failed write to the child process. If the process has ended, the reader of its output reports that.
  child.stdin.on('error', () => undefined)
  const output = child.stdout as Socket
  for (const handle of [child, child.stdin as Socket]) handle.unref()
  const lines = createInterface(output)[Symbol.asyncIterator]()
  let readerCount = 0
  /**
   * Returns the next line of JSON that the child process prints, or undefined if its output has ended. That output
   * keeps this process alive only while a read is waiting.
   */
  const read = async () => {
    if (readerCount++ === 0) output.ref()
    const { done, value } = await lines.next()
    if (--readerCount === 0) output.unref()
    return done ? undefined : JSON.parse(value)
  }

  const facts = await read()
  if (facts === undefined) {
    const cure = 'expected the command tranca on the PATH. If it is there, it has printed the reason'
    throw new TrancaError('unreachable', `${COMMAND} did not start: ${cure}`)
  }
  return {
    addresses: facts.addresses,
    async set(settings) {
      child.stdin.write(`${JSON.stringify(settings)}\n`)
      const answer = await read()
      if (answer === undefined) throw new TrancaError('unreachable', `${COMMAND} has ended`)
      if (answer.error !== undefined) throw new TrancaError('invalid', answer.error)
    },
    async stop() {
      child.stdin.end()
      while ((await read()) !== undefined);
    },
  }
}
