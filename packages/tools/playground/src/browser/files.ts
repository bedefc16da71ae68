// The part of node:fs that a member uses before it has its simulated disk: its configuration names two small files.

const files = new Map<string, string>()
const opened: string[] = []
const finished = new Set<number>()

export function writeFileSync(path: string, text: string): void {
  files.set(path, text)
}

export function readFileSync(file: string | number): string {
  const path = typeof file === 'number' ? opened[file]! : file
  const text = files.get(path)
  if (text === undefined) throw new Error(`ENOENT: there is no file '${path}'`)
  return text
}

export function openSync(path: string): number {
  return opened.push(path) - 1
}

/** The files are small, so the first call reads all. */
export function readSync(descriptor: number, into: Uint8Array): number {
  if (finished.has(descriptor)) return 0
  finished.add(descriptor)
  return new TextEncoder().encodeInto(readFileSync(descriptor), into).written
}

export function fstatSync() {
  return { mode: 0o600, size: 0, isSocket: () => false }
}

export function closeSync(): void {}

export function existsSync(path: string): boolean {
  return files.has(path)
}

export function mkdtempSync(prefix: string): string {
  return `${prefix}0`
}
