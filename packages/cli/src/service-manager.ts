import { execFile } from 'node:child_process'

/** Under systemd, a unit of `Type=notify` counts as started from here on. Elsewhere this does nothing. */
export function tellReady(env: Readonly<Record<string, string | undefined>>): void {
  if (env.NOTIFY_SOCKET === undefined) return
  // Node has no sockets of the kind that systemd listens at. Since systemd 246, the program waits until its message is read:
  // one whose sender is gone by then belongs to no unit, and is ignored.
  execFile('systemd-notify', ['--ready', `--pid=${process.pid}`], (error) => {
    if (error !== null)
      process.stderr.write(`tranca: systemd does not know that this node is ready: ${error.message}\n`)
  })
}
