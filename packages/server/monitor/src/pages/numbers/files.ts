/** Returns a file's unchanged bytes in base64. The server decodes them in the same way as the command does. */
export function base64Of(blob: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).split(',')[1]!)
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(blob)
  })
}

export function namesOf(files: readonly { readonly name: string }[]): string {
  const names = files.slice(0, 3).map(({ name }) => name)
  return names.join(', ') + (files.length > names.length ? `, … (${files.length})` : '')
}

export function download(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }))
  Object.assign(document.createElement('a'), { href, download: name }).click()
  URL.revokeObjectURL(href)
}
