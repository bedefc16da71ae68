/** The texts about license keys that begin later, and about extra units. */
export const keyScheduleEn = {
  'say.keyWaits': 'Key {serial} takes over by itself on {day}, with these changes:',
  'say.keyInstalledWaiting': 'Key {serial} is installed, and waits until {day}.',
  'say.keyUpcoming': 'From {from} to {until}: key {serial}.',
  'say.keyGap': 'From {from} to {until}: no key, so nobody gets a license.',
  'say.extraUnits': '{name}: {quantity} more from {from} to {until}.',
  'say.extraUnitsCut': 'This key ends on {day}. After that they count only if the next key has them.',
  'say.keyReplacesWaiting': 'On {day}, this key takes the place of the waiting key {serial}.',
  'say.keyCompared': "Compared with today's key {serial}:",
  'say.keyReducedLater':
    'From {day}, fewer units than are in use today: {product}, {installation}: {used} in use, {total} in the new key.',
  'say.keyNotYet': "It begins on {day}. If it replaced today's key, install that file again.",
} as const

export const keySchedulePtBr: Readonly<Record<keyof typeof keyScheduleEn, string>> = {
  'say.keyWaits': 'A chave {serial} entra em vigor sozinha em {day}, com estas mudanças:',
  'say.keyInstalledWaiting': 'A chave {serial} foi instalada e espera até {day}.',
  'say.keyUpcoming': 'De {from} a {until}: chave {serial}.',
  'say.keyGap': 'De {from} a {until}: sem chave, e ninguém recebe licença.',
  'say.extraUnits': '{name}: mais {quantity} de {from} a {until}.',
  'say.extraUnitsCut': 'Esta chave termina em {day}. Depois, elas só valem se a próxima chave as tiver.',
  'say.keyReplacesWaiting': 'Em {day}, esta chave toma o lugar da chave {serial}, que está à espera.',
  'say.keyCompared': 'Em comparação com a chave {serial}, que vale hoje:',
  'say.keyReducedLater':
    'A partir de {day}, menos unidades do que as em uso hoje: {product}, {installation}: {used} em uso, {total} na chave nova.',
  'say.keyNotYet': 'Ela começa em {day}. Se substituiu a chave de hoje, reinstale a anterior.',
}
