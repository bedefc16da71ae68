import { adviceTexts, hardlockTexts } from '@tranca/hardlock/texts'
import { reports } from '@tranca/node/texts'
import { silences } from '../texts/silence.ts'

/** The text catalogs for every message that can be the `problem` of a health finding. */
export const problemCatalogs = [reports, hardlockTexts, adviceTexts, silences]
