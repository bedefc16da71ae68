import { catalog } from '@tranca/tool/sentences'

/** Translations of the English sentences that come from code without a catalog, such as Commander. */
const en = {
  unknownOption: "unknown option '{name}'",
  similarOption: "unknown option '{name}'\n(Did you mean {similar}?)",
  unknownCommand: "unknown command '{name}'",
  similarCommand: "unknown command '{name}'\n(Did you mean {similar}?)",
  missingArgument: "missing required argument '{name}'",
  optionMissingArgument: "option '{name}' argument missing",
  missingOption: "required option '{name}' not specified",
  conflictingOption: "option '{name}' cannot be used with option '{other}'",
  excessArguments: "too many arguments for '{name}'. Expected {max:word} {noun:word} but got {count}.",
  invalidChoice: "option '{name}' argument '{value}' is invalid. Allowed choices are {choices}.",
  container: 'this is a container ({sign})',
} as const

const ptBr = {
  unknownOption: "opção desconhecida: '{name}'",
  similarOption: "opção desconhecida: '{name}'. Você quis dizer {similar}?",
  unknownCommand: "comando desconhecido: '{name}'",
  similarCommand: "comando desconhecido: '{name}'. Você quis dizer {similar}?",
  missingArgument: "falta o argumento '{name}'",
  optionMissingArgument: "falta o valor da opção '{name}'",
  missingOption: "falta a opção '{name}'",
  conflictingOption: "a opção '{name}' não combina com a opção '{other}'",
  excessArguments: "argumentos demais para '{name}': são {count}, esperava-se {max}.{noun:omitted}",
  invalidChoice: "opção '{name}': '{value}' não é válido. Valores aceitos: {choices}.",
  container: 'isto é um contêiner ({sign})',
} as const

export const received = catalog(en, ptBr)
