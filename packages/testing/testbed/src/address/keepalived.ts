import { type ChildProcess, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from './lab.ts'

/** The address moved by keepalived, with the configuration that docs/virtual-address.md gives. */
export class Keepalived {
  readonly #children: ChildProcess[] = []

  constructor(lab: Lab, directory: string, ports: { readonly admin: string }) {
    for (const place of ['n1', 'n2', 'n3']) {
      const file = join(directory, `${place}-keepalived.conf`)
      writeFileSync(file, configuration(lab.address, ports.admin), { mode: 0o600 })
      const pids = [`--pid=${file}.pid`, `--vrrp_pid=${file}.vrrp`]
      const [program, ...behind] = lab.at(place)
      const args = [...behind, 'keepalived', '--dont-fork', '--vrrp', `--use-file=${file}`, ...pids]
      this.#children.push(spawn(program!, args, { stdio: 'ignore' }))
    }
  }

  async close(): Promise<void> {
    await Promise.all(
      this.#children.map((child) => {
        if (child.exitCode !== null || child.signalCode !== null) return undefined
        const ended = new Promise((resolve) => child.once('exit', resolve))
        child.kill('SIGTERM')
        return ended
      }),
    )
  }
}

function configuration(address: string, adminPort: string): string {
  return `global_defs {
  enable_script_security
  script_user nobody
}
vrrp_script tranca_leads {
  script "/usr/bin/curl -fsS -m 1 -o /dev/null http://127.0.0.1:${adminPort}/leader"
  interval 1
  fall 2
  rise 1
  init_fail
}
vrrp_instance tranca {
  state BACKUP
  interface eth0
  virtual_router_id 55
  priority 100
  advert_int 1
  virtual_ipaddress { ${address}/32 }
  track_script { tranca_leads }
}
`
}
