import { execFile } from 'node:child_process'

type Environment = Readonly<Record<string, string | undefined>>

/** Under systemd, a unit of `Type=notify` counts as started from here on. Elsewhere this does nothing. */
export function tellReady(env: Environment): void {
  notify(env, ['--ready', '--status='], 'that this node is ready')
}

/** Under systemd, `systemctl status` shows this reason until the node is ready. Elsewhere this does nothing. */
export function tellWaiting(env: Environment, reason: string): void {
  notify(env, [`--status=${reason}`], 'why this node waits')
}

function notify(env: Environment, options: readonly string[], what: string): void {
  if (env.NOTIFY_SOCKET === undefined) return
  // Node has no sockets of the kind that systemd listens at. Since systemd 246, the program waits until its message is read:
  // one whose sender is gone by then belongs to no unit, and is ignored.
  execFile('systemd-notify', [...options, `--pid=${process.pid}`], (error) => {
    if (error !== null) process.stderr.write(`tranca: systemd does not know ${what}: ${error.message}\n`)
  })
}
