import { execFile, execFileSync, spawn } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Test } from 'tap'

const run = promisify(execFile)

/** Why this machine cannot have hosts in network namespaces; `false`: it can. */
export function whyNoHosts(): string | false {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'network namespaces need root on Linux'
  const name = `tranca${process.pid}-try`
  try {
    execFileSync('ip', ['netns', 'add', name], { stdio: 'ignore' })
    execFileSync('ip', ['netns', 'del', name], { stdio: 'ignore' })
    execFileSync('arping', ['-V'], { stdio: 'ignore' })
    execFileSync('nft', ['-v'], { stdio: 'ignore' })
    return false
  } catch {
    return 'no network namespaces, arping or nft here: scripts/system-packages.sh installs what is missing'
  }
}

/** Two hosts, `a` and `b`, joined by one cable; each has 10.9.0.N/24 and fd09::N/64. */
export class Lab {
  readonly #prefix = `tranca${process.pid}`

  async make(): Promise<void> {
    await this.ip('netns', 'add', this.space('a'))
    await this.ip('netns', 'add', this.space('b'))
    const peer = ['peer', 'name', 'eth0', 'netns', this.space('b')]
    await this.ip('link', 'add', 'eth0', 'netns', this.space('a'), 'type', 'veth', ...peer)
    for (const host of ['a', 'b']) {
      await this.ip('-n', this.space(host), 'link', 'set', 'lo', 'up')
      await this.ip('-n', this.space(host), 'link', 'set', 'eth0', 'up')
      await this.flush(host)
      await this.applyOwn(host)
    }
  }

  /** Removes a host's addresses, and resets `promote_secondaries` to the kernel's default. */
  async flush(host: string): Promise<void> {
    const stock = 'for name in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/$name/promote_secondaries; done'
    await this.ip('netns', 'exec', this.space(host), 'sh', '-c', stock)
    await this.ip('-n', this.space(host), 'addr', 'flush', 'dev', 'eth0', 'scope', 'global')
  }

  async applyOwn(host: string): Promise<void> {
    const last = host === 'a' ? 1 : 2
    await this.ip('-n', this.space(host), 'addr', 'add', `10.9.0.${last}/24`, 'dev', 'eth0')
    await this.ip('-n', this.space(host), 'addr', 'add', `fd09::${last}/64`, 'dev', 'eth0', 'nodad')
  }

  /** The source address of a host's connections to this address. Rejects if the host has no route there. */
  async sourceTo(host: string, address: string): Promise<string> {
    return JSON.parse(await this.ip('-n', this.space(host), '-j', 'route', 'get', address))[0].prefsrc
  }

  async remove(): Promise<void> {
    for (const host of ['a', 'b']) await this.ip('netns', 'del', this.space(host)).catch(() => undefined)
  }

  space(host: string): string {
    return `${this.#prefix}-${host}`
  }

  async ip(...args: string[]): Promise<string> {
    return (await run('ip', args)).stdout
  }

  /** From now on notes each change of addresses at a host. The function gives all that was said. */
  async monitor(t: Test, host: string): Promise<() => string> {
    const child = spawn('ip', ['-n', this.space(host), 'monitor', 'address'])
    t.teardown(() => child.kill())
    let said = ''
    child.stdout.on('data', (chunk) => {
      said += chunk
    })
    // It says nothing until something changes.
    for (let last = 200; !said.includes('10.9.0.2'); last++) {
      const mark = ['-n', this.space(host), 'addr', 'replace', `10.9.0.${last}/32`, 'dev', 'lo']
      await this.ip(...mark)
      await delay(20)
    }
    return () => said
  }

  async has(host: string, address: string): Promise<boolean> {
    return (await this.lifetimeSeconds(host, address)) > 0
  }

  /** How long the kernel will keep the address; 0: it is not there. */
  async lifetimeSeconds(host: string, address: string): Promise<number> {
    const said = await this.ip('-n', this.space(host), '-j', 'addr', 'show', 'dev', 'eth0')
    const [{ addr_info }] = JSON.parse(said) as [{ addr_info: { local: string; valid_life_time: number }[] }]
    return addr_info.find(({ local }) => local === address)?.valid_life_time ?? 0
  }

  /** Milliseconds until the address is there, or is not. */
  async until(host: string, address: string, there: boolean, mostMs = 200_000): Promise<number> {
    const startedMs = performance.now()
    while ((await this.has(host, address)) !== there) {
      await delay(20)
      if (performance.now() - startedMs > mostMs) {
        throw new Error(`${address} at ${host}: not ${there ? 'there' : 'gone'} after ${mostMs} ms`)
      }
    }
    return performance.now() - startedMs
  }
}
