/** The kit of the web pages. The look is in `look/`: tokens.css, then kit.css. */

export { useAnswer } from './answer.tsx'
export { type Asking, Problem, Server } from './ask.ts'
export {
  chooseLanguage,
  chooseTheme,
  chosenLanguage,
  chosenTheme,
  showLanguage,
  showTheme,
  type Theme,
} from './choice.ts'
export { LanguageField, ThemeField } from './choice-fields.tsx'
export { CopyField } from './copy-field.tsx'
export { Curve, type Line } from './curve.tsx'
export { type Consequence, Dialog, type DialogProps } from './dialog.tsx'
export { AreaField, SelectField, TextField } from './field.tsx'
export { Format, type Language } from './format.ts'
export { Brand, Icon, type IconName } from './icon.tsx'
export { LanguageButton } from './language-button.tsx'
export { listWords } from './list-words.tsx'
export { type Live, LiveContext, type Stream, useLive, useSeconds, useStream } from './live.tsx'
export {
  Badge,
  Empty,
  Figure,
  fullness,
  Meter,
  type MeterProps,
  Notice,
  Pairs,
  Panel,
  type Tone,
  Two,
} from './parts.tsx'
export { changeQuery, followLinks, go, placeOf, usePlace } from './place.ts'
export { Rows, type RowsColumn, type RowsRow } from './rows.tsx'
export { type Segment, Segments } from './segments.tsx'
export type { Page } from './server/listing.ts'
export { SearchField, Table, type TableColumn, type TableProps, type TableWords } from './table.tsx'
export { Toasts, toast } from './toasts.tsx'
