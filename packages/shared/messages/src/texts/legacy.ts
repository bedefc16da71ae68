import { readerOf, Sentence, type SentenceData } from '@tranca/tool/sentences'

// FROZEN. The English of members up to release 93a27179, which send no codes. Nothing here is shown to anybody, and
// nothing follows a change of today's texts. A new problem needs no entry.

const reports = {
  unsettled:
    'counters that are not settled since an emergency: {count}, such as {counter:said}, which has no number {value}: find the largest number in the ERP (tranca sequence set)',
  issuedTwice:
    'numbers issued twice in an emergency: {count}, such as {value:word} of {counter:said}: correct the documents, then file gap record {gap} (tranca sequence file --state used)',
  counter: '{name:word} in {namespace:word}',
  setAside:
    'numbers set aside: {count}. A program died with them, and nobody could use them since: confirm those that are on a document, roll back the others (tranca sequence list --in-doubt)',
  inDoubt:
    'numbers in doubt: {inDoubt}, the oldest for {hours} h: ask whether their documents were accepted (tranca sequence list --in-doubt)',
  gapsOverdue:
    'gaps that should have been declared to the tax authority: {overdue} (tranca sequence gaps NAME --export inutnfe)',
  noLeader: 'no leader is known',
  notServing: 'this node leads, but has not committed an entry of its term yet',
  diskFull: 'the disk is full',
  ownClockAhead: 'the clock of this node is {seconds} s ahead of the clocks of the other members: correct it',
  ownClockBehind: 'the clock of this node is {seconds} s behind the clocks of the other members: correct it',
  clockAhead: "the clock of '{name}' is {seconds} s ahead of the clock of this node: correct the wrong one",
  clockBehind: "the clock of '{name}' is {seconds} s behind the clock of this node: correct the wrong one",
  notRefreshed: 'license not refreshed for {days:word} days: tranca key refresh',
  refreshFails: 'license not refreshed for {days:word} days ({why}): tranca key refresh',
  relaysOne: '1 client reaches this node, but not the leader: this node relays the requests',
  relays: '{count} clients reach this node, but not the leader: this node relays the requests',
  noBackup: 'no backup has been written to {directory} for {hours} h',
  oldBackup: 'the last good backup in {directory} is {hours} h old',
  helperDied:
    'the helper process for the virtual address died, and was started again ({count} since the start of the node)',
  addressesDiffer:
    "the configuration of '{name}' has the virtual address {theirs}, but the one of '{self}' has {own}",
  addressTwice: 'two machines have the virtual address {address:word}: {reason}',
  addressRefused: 'this machine cannot have the virtual address {address:word} at {device:word}: {reason}',
  noHardlockOver:
    'no member proves a hardlock: Tranca grants nothing now. Plug one in or install an emergency key',
  noHardlock: 'no member proves a hardlock: Tranca gives no new licenses. Plug one in',
  emergencyKey: 'only an emergency key lets the cluster work today',
  softHardlock: 'a soft hardlock is in use: it proves nothing, and the license key accepts it until {until}',
  hardlockTrouble: 'hardlock: {message:said}. {advice:said}',
  otherCustomer: 'hardlock {serial} belongs to another customer',
  hardlockCopy: 'hardlock {serial} of {one} is at {other}, too: one of them is a copy',
  servedAgain:
    'members from before the restore have served again: stop the ERP and correct the numbers. The cluster holds its sequences once all members are upgraded',
  countersHeld:
    'counters held since a restore: {held}. Compare them with the ERP (tranca sequence list --held)',
  fork: "two histories: member '{name}' holds other entries from index {index} or earlier. The log of this node ends at {last}. Decide which side to keep, and run 'tranca node repair' on the other side",
  lostEntries:
    "member '{name}' takes part with less than it had: {words}. This node accepts nothing until a leader shows all entries up to {last}",
  forkReported: "two histories: member '{name}' holds other entries than this node",
  acceptsNothing: "member '{name}' accepts nothing: it remembers more than {names} came back with",
  processRefused: "'{by}' refuses this process: {words}",
  ledgersDiffer: 'at index {index} the ledger of this node differs from the ledger of member {member}',
  rejoins: 'this node rejoins: no vote until it has caught up',
  empty: 'this node is empty: a new cluster begins when all its founders are connected',
  unconfirmed: 'this node has no vote until a quorum of members has confirmed it',
  waits: 'waits for {members:said}',
  unheard: "'{name}' ({trouble:said})",
  unheardAndMore: "'{name}' ({trouble:said}), {more:said}",
  cameEmpty:
    "{names} came with an empty directory. If the disk is not mounted, mount it. If the data is lost, run 'tranca node repair' there",
  entriesMissing:
    "entries {from} to {to} are missing: '{name}' knows that they were acknowledged, but no member has them. Bring back the directory that has them, or restore a backup",
  otherIncarnation:
    "member '{name}' belongs to incarnation {other:word} of the cluster, this node to {own:word}",
  foundedTwice:
    "{lives:said}: one of them began anew with an empty directory. Stop that one, and run 'tranca node repair' there",
  misplaced: "'{name}' is not where the ledger has it: {stranger:said}",
  pathDeaf: 'members cannot reach this node by one of its paths: {trouble:said}',
  pathBroken: "a path to '{name}' does not work: {trouble:said}",
  stranger: 'another process answers at {address:word} ({reason:said})',
  answersElsewhere: 'it answers at {current}, not at {address}',
  snapshotInVain: 'member {id} says that it has the whole snapshot of this node, but it does not follow',
  otherVersion:
    'it speaks version {version} of the protocol between members, and this node speaks version {own}: both must run consecutive versions of Tranca',
  noAnswerWithin: 'no answer within {ms} ms',
  closedAfterGreeting: 'closed after the greeting; its log says why',
  closed: 'closed without an answer',
  EADDRINUSE: 'in use by another process',
  EADDRNOTAVAIL: 'this machine does not have the address',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'host unreachable',
  ENETUNREACH: 'network unreachable',
  ENOTFOUND: 'no such host',
  ETIMEDOUT: 'no answer',
  trouble: '{address:word}: {reason:said}',
  otherAuthority:
    '{code:word}: the certificate is of another authority. One machine makes the certificates of all members: tranca init',
  CERT_NOT_YET_VALID: '{code:word}: the certificate is not valid yet, or a clock is wrong: here it is {now}',
  CERT_HAS_EXPIRED: '{code:word}: the certificate has ended, or a clock is wrong: here it is {now}',
  addressUnannounced:
    'the virtual address was not announced, so other machines may still send to its old place: {reason}',
  notFounder: 'this node is not among the founders',
  belongsAlready: "member '{name}' belongs to a cluster already",
  remembers: "member '{name}' remembers {less}",
}

const hardlock = {
  unreadable: '{file} cannot be read',
  gone: '{file} is gone',
  closed: '{name} is closed',
  noSecret: '{name} has no secret',
  noOwnSecret: '{name} has no secret of its own',
  noFamilySecret: "{name} has no secret of the customer's hardlock",
  noAnswerWithin: '{what}: no answer within {ms} ms',
  shortAnswer: '{name}: answer of {size:word} bytes',
  tpmFull: '{name} is full of keys of other programs: use /dev/tpmrm0, or restart the machine',
  commandRefused: '{name} refuses command {code} with {result}',
  otherTpm: 'the TPM at {path} is {own}, not {serial}',
  otherClone: '{cloneFile} was made for {serial}, not for {own}',
  noCloneFile: '{file} is not there: this TPM has no clone file yet',
  cannotOpen: '{path} cannot be opened',
  inUse: '{path} is used by another process',
  noTpm: 'there is no TPM at {path}',
  silent: '{path} does not answer any more',
  tooLarge: '{file} has {size} bytes, expected at most {max}',
  softNotAllowed: 'the license key in force does not allow soft hardlocks',
  noSoft: 'no soft hardlock with serial {serial} in {folder}',
  fileGone: '{name}: its file {file} is gone',
  fileReplaced: '{name}: its file was replaced',
  exposed: '{file} can be read by others, expected mode 0600',
  notPlugged: 'no {model} with serial {serial} is plugged in',
  replaced: '{name} was replaced by {serial:word}',
  hasSecret: '{name} has a secret already',
  secretNotTaken: '{name} does not answer with the new {secret} secret',
  noUsb: 'USB devices cannot be listed; libusb-1.0 may be missing',
  shortReport: '{path}: report of {size:word} bytes',
  slotNotTaken: '{name} did not take the configuration of slot {slot}',
  takesNoRequest: '{name} does not take a request',
  badChecksum: '{name}: the checksum of an answer does not fit',
  needsTouch: '{name} waits for a finger',
  answerCut: '{name}: an answer ended in its middle',
  noAnswer: '{name} gave no answer',
  endless: '{name} works on an answer and does not end',
  noneOfType: 'no hardlock of type {name} was found',
  tooSlow: 'the hardlock did not answer within {ms} ms',
}

const hardlockAdvice = {
  NO_LIBRARY: 'Install the system library that is named (Debian: apt-get install libusb-1.0-0 libudev1)',
  NO_PERMISSION: 'Give the user of the node access: a udev rule for a dongle, the group tss for a TPM',
  NOT_FOUND: 'Plug the hardlock in, or correct its serial in the configuration',
  LOST: 'Plug the hardlock in again',
  TIMED_OUT: 'Unplug the hardlock and plug it in again; if that does not help, use the spare',
  IN_USE: 'Stop the other program that uses this hardlock',
  NOT_PROGRAMMED: 'This device was never programmed as a hardlock: ask the vendor for a clone',
  HALF_PROGRAMMED: 'The programming of this device was not finished: send it back to the vendor',
  ALREADY_PROGRAMMED: 'Take a blank device, or confirm that the data on this one may be lost',
  TOUCH_NEEDED: 'This device waits for a finger, so it was programmed wrongly: send it back to the vendor',
  WRONG_DEVICE: 'This file was made for another device: ask the vendor for a file for this device',
  NOT_ALLOWED: 'Use a dongle or a TPM',
  FILE_DAMAGED: 'Restore the original file, or ask the vendor for it again',
  REFUSED: 'The device refuses the request: try another device, and send this one back',
  GARBLED: 'Use another USB port or cable: the data from the device arrives damaged',
  FAILED: 'Unplug the hardlock and plug it in again',
  CLOSED: 'The hardlock was closed by this program',
  NO_CLONE:
    'The license key has no clone for this TPM: run tranca hardlock tpm request --all, and send the file to the vendor',
  TPM_LOCKED:
    'The TPM has locked itself after power cuts or wrong passwords. A new clone works at once: run tranca hardlock tpm request --all, and send the file to the vendor',
  OWNER_PASSWORD:
    'The TPM has an owner password, which is missing or wrong: put it into a file, and name that file as ownerPasswordFile of the device',
  UNSUPPORTED:
    'This TPM lacks the curve P-256, HMAC with SHA-1 or the import of keys: use a dongle on this machine',
  BLOCKED:
    'Windows does not allow this account to send the command to the TPM: it needs administrator rights',
}

const expected = {
  expected: 'expected {what:said}',
  fieldExpected: '{field}: expected {what:said}',
  valueExpected: '{found}, expected {what:said}',
  faultExpected: '{found}; expected {what:said}',
  addressForm: 'host:port, such as {first}, {second} or {third:word}',
  addressPort: 'host:port, such as {first}, {second} or {third}: it has no port',
  addressScheme: 'host:port, without a scheme or path',
  addressAscii: 'no blanks, and ASCII only',
  addressAny: 'the address of one machine: all addresses are for listening only',
  addressPrefix: 'an address with its prefix, such as {example}',
  port: 'a port from {min:word} to {max:word}',
  wholeNumber: 'a whole number',
  positive: 'a whole number above 0',
  wholeRange: 'a whole number from {min:word} to {max:word}',
  range: '{min:word} to {max:word}',
  length: '{min:word} to {max:word} characters',
  either: '{one:word} or {other:word}',
  oneOf: 'one of {options}',
  atMost: 'at most {max}',
  atLeast: '{min:word} or above',
  notBefore: '{min:word} or later',
  day: 'a day, such as {example}',
  explained: '{value:word}, {what:said}',
  openSession: 'the number of an open session',
  listedHardlock: 'a hardlock of the license key, and it lists none',
  soon: 'a time within the next 30 days, or 0',
  countedValue: 'a value: product {product} ({name}) counts by it',
  line: 'the line {line}',
  installationId: '{prefix:word} and 16 letters and digits, such as {example}',
  ownKey: 'the key of this installation',
  withUnits: 'a product with units',
  afterRange: 'above {end}, the end of the range before',
  decimal: '{count:word} decimal digits',
  soma1: '{count:word} soma1 digits',
  gapId: 'the id of a gap record of {name}',
  protocol: 'the protocol of the authority',
  rejection: 'the code of the rejection',
  period: 'the period with which the number was issued',
  chained: 'a chained sequence',
  noNul: 'a name without NUL',
  names: '{min:word} to {max:word} names',
  plainText: '{min:word} to {max:word} characters, no NUL',
  lengthOrNone: '{min:word} to {max:word} characters, or none',
  bytes: '{count:word} bytes',
  bundleWaits: '0: a bundle does not wait',
  ownSession: '0: the operation names or makes its session itself',
  scopeWithoutNul: 'a company and a branch without NUL',
  company: 'a company: the others report theirs',
  usedCounter: 'a counter that has issued numbers',
  firstPassword: 'a hash, because the person is new',
  knownMember: 'a known member',
  lease: 'a lease, as license.lease gives it',
  name: 'a name',
  product: 'a product',
  productOrZero: 'a product, or 0',
  unchained: 'a sequence that is not chained',
  unchainedInDatabase: 'a sequence that is not chained, with `database`',
  withoutRanges: 'a sequence without authorized ranges',
  textWithoutNul: 'a string without NUL',
  wholeOrOff: 'a whole number, 0 = off',
  overdraftOfAll: 'all: an overdraft is the product’s',
  ipv4Range: 'an IPv4 range such as {example}',
  knownOperation: 'an operation of this version',
  bundlePart: 'an operation that a bundle can have',
  decimalRanges: 'decimal: ranges are authorized as numbers',
  distinctNames: 'distinct names',
  distinctParts: 'each name once in a bundle',
  oneWanted: 'either a module, a feature or a product',
  instant: 'epoch ms',
  instantUpTo: 'epoch ms up to {max}',
  reset: 'never, year, month or day',
  neverReset: 'never: a range goes on over periods',
  installation: 'production, homologation or development',
  someone: 'someone: a reservation for all reserves nothing',
  nextPage: 'the `next` of the last page',
  beforeLicenseEnd: '{min:word} to {max:word}: the license ends at {end}',
  freeUnits: '0 to {free:word}: other sites always have {bound:word} of {total:word}',
  contractUnits: '0 to {total:word}, the units of the contract',
  afterIssued: 'above {last}, the last number that was issued here',
  lengthMax: 'at most {max:word} characters',
  rulesMax: 'at most {max:word} rules',
  sitesMax: 'at most {max:word} sites',
  peopleMax: 'at most {max:word} people',
  idsMax: 'at most {max:word} ids',
  namesMax: 'at most {max:word} names',
  bytesMax: 'at most {max:word} bytes',
  numbersOfSite: 'these numbers, too: {site} has them for good',
  lengthUpTo: 'up to {max:word} characters',
  rangesMax: 'up to {max:word} ranges',
  noPeriod: 'none: the numbers never begin again',
  periodForm: 'a {reset:word}, such as {example}',
  oneHello: 'only one hello for each connection',
  earlierIds: 'ids of earlier requests',
  credentials: 'a certificate or a token that this cluster knows',
  vendorUrl: 'an https: address without user and password, as the portal shows it',
  vendorKey: 'the whole public key (Ed25519), as the portal shows it',
}

const silence = {
  nobodyThere: 'no node runs there',
  unknownHost: 'no machine has this name',
  noRoute: 'the network has no way to this machine',
  otherProgram: 'another program listens there',
  tooLate: 'no answer in time',
  otherAddress:
    'its certificate is for another address: renew it with this one; until then, add --server-name with the name of the cluster',
  otherAuthority: 'its certificate is of another authority: give the right --ca FILE',
  notValidYet: "the node's certificate is not valid yet, or a clock is wrong: here it is {now}",
  expired: "the node's certificate has ended, or a clock is wrong: here it is {now}",
  noTls: 'the node does not speak TLS',
  oldTls: 'the node does not speak TLS 1.3',
  needsTls: 'a program is there, and may expect TLS: give it --ca FILE',
}

/** For the sentences that earlier releases ended in other words. */
const beginnings = {
  'the clock of ': 'clockAhead',
  'a path to ': 'pathBroken',
  'counters held since a restore': 'countersHeld',
  'counters that are not settled': 'unsettled',
  'numbers issued twice': 'issuedTwice',
  'gaps that should have been declared': 'gapsOverdue',
  'the virtual address was not announced': 'addressUnannounced',
  'this machine cannot have the virtual address': 'addressRefused',
  'two machines have the virtual address': 'addressTwice',
  'no member proves a hardlock': 'noHardlock',
}

const frozen = {
  '': reports,
  'hardlock.': hardlock,
  'hardlockAdvice.': hardlockAdvice,
  'expected.': expected,
  'silence.': silence,
}

/** The code of words that no pattern fits. */
export const UNKNOWN = 'unknown'

export const templates: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(frozen).flatMap(([prefix, texts]) =>
    Object.entries(texts).map(([code, text]) => [prefix + code, text]),
  ),
)

/** Made at its first use: members that send codes never need it. */
let read: ReturnType<typeof readerOf> | undefined

/** What a member of such a release would have sent as data. Its figures stay text. */
export function readEnglish(text: string): SentenceData {
  read ??= readerOf({
    texts: templates,
    say: (code: string, values = {}) => new Sentence(code, values, () => ''),
  })
  const found = read(text)
  if (found === undefined) {
    const code = Object.entries(beginnings).find(([beginning]) => text.startsWith(beginning))?.[1]
    return { code: code ?? UNKNOWN, values: {}, text }
  }
  const values = Object.entries(found.values).map(([name, value]) => {
    const inner = templates[found.code]!.includes(`{${name}:said}`) ? readEnglish(String(value)) : undefined
    return [name, inner === undefined || inner.code === UNKNOWN ? value : inner]
  })
  return { code: found.code, values: Object.fromEntries(values), text }
}
