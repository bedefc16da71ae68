// Texts and examples are written with the commands and paths of Linux. This is the one place that has those of Windows.

const FOLDER = 'C:\\ProgramData\\Tranca'
/**
 * The command that gives the Windows service its rights to all files, creates its tasks, and starts it. It can be
 * repeated.
 */
const INSTALL = `tranca service install --config ${FOLDER}\\node.yml`

const PATH = /\/(?:etc|var\/lib)\/tranca((?:\/[\w-]+(?:\.\w+)?)*)/g

/**
 * The replacements that turn advice for Linux into advice for Windows, in the order of use. Each command works in
 * PowerShell and in cmd.exe.
 */
const onWindows: readonly (readonly [linux: RegExp, windows: string])[] = [
  [/systemctl enable --now tranca-site/g, 'tranca site run'],
  [/systemctl enable --now tranca(?:-alarm\.timer)?(?![\w-])/g, INSTALL],
  [/systemctl (start|stop) tranca\b/g, 'sc.exe $1 tranca'],
  [/systemctl restart tranca\b/g, 'powershell Restart-Service tranca'],
  [/systemctl status (?:\S+\.timer )?(tranca-(?:alarm|renew))/g, 'schtasks /query /v /fo list /tn $1'],
  [/journalctl -u tranca-renew/g, 'tranca cert renew --due'],
  [/journalctl -u tranca\b/g, `more ${FOLDER}\\logs\\tranca.log`],
  [/chown (?:-R )?(?:tranca|\{\S+\}) \{\S+\}/g, INSTALL],
  [/ -- (?:\.\/([\w-]+)(?:\.sh)?|sh -c '(\w+)[^']*')/g, ' -- cmd /c call $1$2.bat'],
  [/(--[a-z][\w-]*) '([^'"$]*)'/g, '$1 "$2"'],
  [/\/etc\/hosts/g, 'C:\\Windows\\System32\\drivers\\etc\\hosts'],
  // A Windows service has no hidden folders, so the sentence about those of the systemd unit is left out.
  [/ [^.]+ \/home, \/root \w+ \/tmp\./g, ''],
  [/\bsudo tranca\b/g, 'tranca'],
  [/\b(?:with sudo|as root)\b/g, 'as administrator'],
  [/\b(?:com sudo|como root)\b/g, 'como administrador'],
  [/\bonly root\b/g, 'only an administrator'],
  [/\bsó (?:o )?root\b/g, 'só um administrador'],
]

/** Returns `process.platform`, or undefined in a browser. */
export function ownPlatform(): string | undefined {
  return globalThis.process?.platform
}

/**
 * Returns the text with the commands of a system. Call it before values are filled in, so that they stay as they are.
 *
 * @param platform the system on which the advice is followed
 */
export function forSystem(template: string, platform = ownPlatform()): string {
  if (platform !== 'win32') return template
  const placed = template.replace(PATH, (_, rest: string) => FOLDER + rest.replaceAll('/', '\\'))
  return onWindows.reduce((text, [linux, windows]) => text.replace(linux, windows), placed)
}
