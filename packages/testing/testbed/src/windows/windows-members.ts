import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** Debian's Wine, which runs programs for Windows. */
const WINE = fileURLToPath(new URL('../../../../../../scripts/wine.sh', import.meta.url))

/**
 * Becomes the program for Windows, with the arguments of this machine's command line. Wine cannot read a pipe of Linux, so the member gets no standard
 * input; what waits for its end instead ends the member.
 */
const SCRIPT = `
wine=$1 node=$2 main=$3
shift 4
for argument; do
  shift
  case $argument in
    --until-stdin-ends) ;;
    */tranca.js) set -- "$@" "$main" ;;
    *) set -- "$@" "$argument" ;;
  esac
done
exec 3<&0 </dev/null
{ cat <&3; kill -9 $$; } >/dev/null 2>&1 &
exec 3<&-
exec "$wine" wine64 "$node" "$@"
`

/** What scripts/test-windows.mjs has made: `node.exe`. It has also set up Wine. */
function folder(): string | undefined {
  return process.env.TRANCA_WINDOWS
}

/** Why no member can run on Windows here; `undefined` if it can. */
export async function whyNoWindows(): Promise<string | undefined> {
  const made = folder()
  return made !== undefined && existsSync(join(made, 'node.exe'))
    ? undefined
    : 'needs programs for Windows: npm run test:windows fetches them and runs this'
}

/** The beginning of the command line of a member on Windows. */
export function windowsCommand(): readonly string[] {
  const made = folder()!
  const programs = [WINE, join(made, 'node.exe'), fileURLToPath(import.meta.resolve('tranca/bin'))]
  return ['sh', '-c', SCRIPT, 'member', ...programs]
}
