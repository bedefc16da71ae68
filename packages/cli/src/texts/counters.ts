/** The texts about choosing a counter, namespace and UTC offset, and about numbers whose programs have ended. */
export const countersEn = {
  'option.newCounter':
    'create the counter, although the sequence has only counters of other companies or branches',
  'option.reuseNumber': 'issue the number again if its time ends; without this option, it is then in doubt',
  'word.holderLost': 'unknown: its program ended',
  'import.noOffset':
    "Line {line}: the new sequence '{name}' has periods, so it needs the offset from UTC at which they begin. Add it, such as --utc-offset -03:00 for Brasília.",
  'sequence.otherOffset':
    "'{name}' has another offset from UTC. To change it: tranca sequence configure {name:arg} --utc-offset {text:arg}{namespace:options}",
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
  'option.reuseNumber': 'emite o número de novo se o prazo acabar; sem esta opção, ele fica em dúvida',
  'word.holderLost': 'desconhecido: o programa terminou',
  'import.noOffset':
    "Linha {line}: a sequência nova '{name}' tem períodos, então precisa da diferença para o UTC com que eles começam. Informe-a, como --utc-offset -03:00 para Brasília.",
  'sequence.otherOffset':
    "'{name}' tem outra diferença para o UTC. Para mudá-la: tranca sequence configure {name:arg} --utc-offset {text:arg}{namespace:options}",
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
