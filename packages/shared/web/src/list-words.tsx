import type { Format, Language } from './format.ts'
import type { TableWords } from './table.tsx'

const plural = (count: number, one: string, many: string) => (count === 1 ? one : many)

interface Words extends Omit<TableWords, 'none' | 'noneHint' | 'count' | 'aged'> {
  readonly read: (ago: string) => string
  readonly of: string
  readonly without: (total: string, what: string) => string
}

const words: Readonly<Record<Language, Words>> = {
  'pt-BR': {
    clear: 'Limpar filtro',
    find: 'Procurar na lista',
    filter: (title) => `Filtrar ${title.toLowerCase()}`,
    all: 'todos',
    rows: 'Linhas por página',
    previous: 'Anterior',
    next: 'Próxima',
    pages: 'Páginas',
    fresh: (count) => `${count} ${plural(count, 'nova', 'novas')}`,
    trouble: 'A lista não pôde ser lida agora.',
    actions: 'Ações',
    noMatch: 'Nada com este filtro',
    of: 'de',
    read: (ago) => `Esta lista foi lida ${ago}.`,
    without: (total, what) => `${total} ${what} sem o filtro.`,
  },
  en: {
    clear: 'Clear filter',
    find: 'Search the list',
    filter: (title) => `Filter ${title.toLowerCase()}`,
    all: 'all',
    rows: 'Rows per page',
    previous: 'Previous',
    next: 'Next',
    pages: 'Pages',
    fresh: (count) => `${count} new`,
    trouble: 'The list cannot be read now.',
    actions: 'Actions',
    noMatch: 'Nothing matches this filter',
    of: 'of',
    read: (ago) => `This list was read ${ago}.`,
    without: (total, what) => `${total} ${what} without the filter.`,
  },
}

/** Returns the texts of a list. `count` names its rows, as one word or as a singular and a plural. */
export function listWords(
  format: Format,
  { none, noneHint, count }: { none: string; noneHint: string; count: string | readonly string[] },
): TableWords {
  const named = (total: number) => (typeof count === 'string' ? count : count[total === 1 ? 0 : 1]!)
  const { of, without, read, ...table } = words[format.language]
  return {
    ...table,
    none,
    noneHint,
    aged: (ageMs) => read(format.ago(ageMs)),
    count: (from, to, total) =>
      to === 0 ? (
        without(format.number(total), named(total))
      ) : (
        <>
          <b>
            {format.number(from)}–{format.number(to)}
          </b>{' '}
          {of} <b>{format.number(total)}</b> {named(total)}
        </>
      ),
  }
}
