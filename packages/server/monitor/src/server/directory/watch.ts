import type { Directory } from './directory.ts'
import type { ServerStatus } from './settings.ts'

const CHECK_MS = 30_000
/** How long a failure stays reported, so that an administrator who then runs `tranca doctor` still sees it. */
const FAILURE_KEPT_MS = 10 * 60_000

/**
 * Checks the directory now and from time to time, so that no user is the first to find a fault. A question about a person
 * that fails counts at once. If the check does not see that fault, it stays until this name has an answer, or gets old.
 *
 * @param onChange gets the first result, and each one that differs from the one before
 */
export function watchDirectory(
  directory: Directory,
  onChange: (servers: readonly ServerStatus[]) => void,
  checkMs = CHECK_MS,
): void {
  const failures = new Map<string, { server: ServerStatus; name: string; untilMs: number }>()
  let checked: readonly ServerStatus[] = []
  let last = '[]'
  const report = () => {
    const servers = checked.map((one) => (one.trouble ? one : (failures.get(one.url)?.server ?? one)))
    if (JSON.stringify(servers) !== last) onChange(servers)
    last = JSON.stringify(servers)
  }
  directory.onAsked = (server, name) => {
    const { url, trouble } = server
    if (trouble === undefined) {
      if (failures.get(url)?.name === name) failures.delete(url)
    } else if (!checked.some((one) => one.url === url && one.trouble)) {
      failures.set(url, { server, name, untilMs: performance.now() + FAILURE_KEPT_MS })
    }
    report()
  }
  const check = async () => {
    checked = await directory.check()
    for (const { url, trouble } of checked) {
      if (trouble || performance.now() > (failures.get(url)?.untilMs ?? 0)) failures.delete(url)
    }
    report()
    setTimeout(() => void check(), checkMs).unref()
  }
  void check()
}
