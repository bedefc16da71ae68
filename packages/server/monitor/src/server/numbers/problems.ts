import type { ExtraRoute } from '@tranca/gateway'
import { catalog, type Sentence } from '@tranca/tool/sentences'

export const { say } = catalog(
  {
    inUse: '{name} is putting numbers right at this member. Try again in two minutes.',
    inUseByOther: 'Somebody else is putting numbers right at this member. Try again in two minutes.',
    working: 'The last request is still being worked on. Try again in a moment.',
    planGone: 'This plan has ended, or another one has replaced it. Begin again.',
    tooLarge:
      'The list has {size} MiB in {count} {count:file|files}, and this page takes {sizeMax} MiB in {filesMax} files. Zip loose files, list fewer periods, or use tranca sequence reconcile --settle.',
    wrongSize: '{file}: {got} of {size} bytes have arrived. Choose the file again.',
    aborted:
      'The work was ended, perhaps because it needed too much memory or time. Begin again with fewer periods, or use tranca sequence reconcile --settle.',
    outOfMemory:
      'These files need more than the {size} MiB of memory that this page may use. Begin again with fewer periods, save a workbook as CSV, or use tranca sequence reconcile --settle.',
    tooManyNumbers:
      'These are {count} numbers, and this page declares at most {max} at a time. Use tranca sequence gaps --export inutnfe.',
    tooManyRows:
      'All namespaces together have more than {max} rows, so they were not read. Write the whole name of one into the filter Namespace.',
    tooManyRowsIn:
      'Namespace {namespace} has more than {max} rows, so it was not read. Use tranca sequence list or tranca lock list, with --prefix.',
  },
  {
    inUse: '{name} está acertando números neste membro. Tente de novo em dois minutos.',
    inUseByOther: 'Outra pessoa está acertando números neste membro. Tente de novo em dois minutos.',
    working: 'O último pedido ainda está em andamento. Tente de novo em um instante.',
    planGone: 'Este plano expirou, ou foi substituído por outro. Comece de novo.',
    tooLarge:
      'A lista tem {size} MiB em {count} {count:arquivo|arquivos}, e esta página aceita {sizeMax} MiB em {filesMax} arquivos. Compacte os arquivos soltos em um zip, liste menos períodos, ou use tranca sequence reconcile --settle.',
    wrongSize: '{file}: chegaram {got} de {size} bytes. Escolha o arquivo de novo.',
    aborted:
      'O trabalho foi encerrado, talvez por precisar de memória ou tempo demais. Comece de novo com menos períodos, ou use tranca sequence reconcile --settle.',
    outOfMemory:
      'Estes arquivos precisam de mais do que os {size} MiB de memória que esta página pode usar. Comece de novo com menos períodos, salve a planilha como CSV, ou use tranca sequence reconcile --settle.',
    tooManyNumbers:
      'São {count} números, e esta página inutiliza no máximo {max} por vez. Use tranca sequence gaps --export inutnfe.',
    tooManyRows:
      'Todos os namespaces juntos têm mais de {max} linhas, e por isso não foram lidos. Escreva o nome inteiro de um no filtro Namespace.',
    tooManyRowsIn:
      'O namespace {namespace} tem mais de {max} linhas, e por isso não foi lido. Use tranca sequence list ou tranca lock list, com --prefix.',
  },
)

/** A refusal that carries its own message, because the gateway has no text for it. */
export class PageProblem extends Error {
  readonly status: number
  readonly sentence: Pick<Sentence, 'code' | 'in'>

  constructor(status: number, sentence: PageProblem['sentence']) {
    super(sentence.code)
    this.status = status
    this.sentence = sentence
  }
}

type Visit = Parameters<ExtraRoute['answer']>[0]
export type Caller = Parameters<ExtraRoute['answer']>[1]

/** A route below /v1/monitor/numbers/ that sends what `answer` returns. */
export function numbersRoute(
  method: ExtraRoute['method'],
  name: string,
  scope: NonNullable<ExtraRoute['scope']>,
  answer: (visit: Visit, caller: Caller) => Promise<unknown>,
): ExtraRoute {
  return withPageProblems({
    method,
    path: `/v1/monitor/numbers/${name}`,
    scope,
    answer: async (visit, caller) => visit.send(200, await answer(visit, caller)),
  })
}

/** Wraps a route, so that it answers a {@link PageProblem} with the problem's own message. */
export function withPageProblems(route: ExtraRoute): ExtraRoute {
  return {
    ...route,
    async answer(visit, caller) {
      try {
        await route.answer(visit, caller)
      } catch (error) {
        if (!(error instanceof PageProblem)) throw error
        const { status, sentence } = error
        visit.send(status, { type: sentence.code, status, detail: sentence.in(visit.language, String) })
      }
    },
  }
}
