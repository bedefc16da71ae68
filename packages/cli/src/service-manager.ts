import { execFile } from 'node:child_process'

type Environment = Readonly<Record<string, string | undefined>>

/** Tells systemd that the member has started, for a unit of `Type=notify`. Without systemd, this does nothing. */
export function tellReady(env: Environment): void {
  notify(env, ['--ready', '--status='], 'that this node is ready')
}

/** Under systemd, `systemctl status` shows this reason until the node is ready. Elsewhere this does nothing. */
export function tellWaiting(env: Environment, reason: string): void {
  notify(env, [`--status=${reason}`], 'why this node waits')
}

function notify(env: Environment, options: readonly string[], what: string): void {
  if (env.NOTIFY_SOCKET === undefined) return
  // Node cannot send to systemd's datagram socket, so `systemd-notify` does.
  // Since systemd 246, it waits until its message is read, which systemd would ignore if the sender were gone.
  execFile('systemd-notify', [...options, `--pid=${process.pid}`], (error) => {
    if (error !== null) process.stderr.write(`tranca: systemd does not know ${what}: ${error.message}\n`)
  })
}
