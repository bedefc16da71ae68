/** Which counter and namespace a command means. */
export const countersEn = {
  'option.newCounter':
    'create the counter, although the sequence has only counters of other companies or branches',
  'counter.company': 'company {code}',
  'counter.branch': 'branch {code}',
  'counter.period': 'period {code}',
  'counter.unscoped': 'no company or branch',
  'counter.named': 'Counter: {counter}.',
  'counter.more': '... and more: tranca sequence list --prefix {name:arg}{namespace:options}',
  'counter.choose': 'Name one of them.',
  'counter.orNew': 'Name one of them. To begin a new counter, add {flags}',
  'cause.UNKNOWN_COUNTER':
    'The counter {counter} does not exist. The sequence has these counters:\n{lines}\n{cure}',
  'cause.NAMESPACE_NOT_NAMED':
    'No program uses the default namespace {here}, but these have counters: {elsewhere}. Nothing was done. Name the namespace of your ERP, for example with{namespace:options}, or in TRANCA_NAMESPACE. To use {here} all the same, add -n {here}',
} as const

export const countersPtBr: Readonly<Record<keyof typeof countersEn, string>> = {
  'option.newCounter':
    'cria o contador, embora a sequência só tenha contadores de outras empresas ou filiais',
  'counter.company': 'empresa {code}',
  'counter.branch': 'filial {code}',
  'counter.period': 'período {code}',
  'counter.unscoped': 'sem empresa nem filial',
  'counter.named': 'Contador: {counter}.',
  'counter.more': '... e outros: tranca sequence list --prefix {name:arg}{namespace:options}',
  'counter.choose': 'Informe um deles.',
  'counter.orNew': 'Informe um deles. Para iniciar um contador novo, acrescente {flags}',
  'cause.UNKNOWN_COUNTER':
    'O contador {counter} não existe. A sequência tem estes contadores:\n{lines}\n{cure}',
  'cause.NAMESPACE_NOT_NAMED':
    'Nenhum programa usa o namespace padrão {here}, mas estes têm contadores: {elsewhere}. Nada foi feito. Informe o namespace do seu ERP, por exemplo com{namespace:options}, ou em TRANCA_NAMESPACE. Para usar {here} mesmo assim, acrescente -n {here}',
}
