import { FileError, readUpload, type TextOptions } from '@tranca/tool/saved-text'
import { type Language, toast } from '@tranca/web'

/** The text of a file that the user chose. If it cannot be read, the page says why, and the result is undefined. */
export async function chosenText(
  file: File,
  language: Language,
  options?: TextOptions,
): Promise<string | undefined> {
  try {
    return await readUpload(file, options)
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    toast(error.text(language), '', 'bad')
    return undefined
  }
}
