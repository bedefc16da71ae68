import type { activationPtBr } from './activation-pt-br.ts'

const ordinal = (number: number) => `${number}${['th', 'st', 'nd', 'rd'][number] ?? 'th'}`

/** Texts of the customer's pages for activation and emergency keys, in English. */
export const activationEn: typeof activationPtBr = {
  newId: {
    title: (id) => `Activate ${id}`,
    copy: 'Copy the activation text.',
    paste: 'In the monitor of the cluster, open Authorization, press Activate and paste the text.',
    text: 'Activation text',
    terminal: 'Or in a terminal, with the configuration from the page Activation',
    noUnits: 'This installation has no units yet.',
    distribute:
      'Copy the text, and give it units on the page Distribution before you activate. Without them it refuses every user.',
    see: 'Within seconds the cluster has its authorization. From then on it renews it automatically.',
    command: 'Command',
    once: 'The code is shown only now.',
    until: (moment) => `Good until ${moment}. After that, make another one on the page of the installation.`,
    kept: 'I have copied it',
  },
  keyGiven: {
    save: 'Download the file',
    hint: 'The file has the whole key. A telephone can carry it, too: scan the picture.',
    picture: 'QR code with the key',
  },
  emergency: {
    title: 'Emergency key',
    onlyToday: 'good only on the day on which it is made, until 24:00',
    make: (day) => `Make one for today, ${day}`,
    installation: 'Installation',
    what: 'What has happened',
    situations: {
      up: {
        title: 'The cluster is up, the license is not',
        hint: 'It has expired, or its validation failed. Install the key on one member; it counts for all.',
        steps: (file) => [
          'Download the file.',
          `In the monitor, open Authorization and press Install a key. Or run on a member: tranca key install ${file}`,
        ],
      },
      down: {
        title: 'The cluster is down',
        hint: 'The ERP works without it. Put the key on each application server. What was used is settled when the cluster is back.',
        steps: () => [
          'Download the file.',
          'On each application server, save it under the fixed name that TRANCA_EMERGENCY has there, such as /var/lib/erp/tranca/emergency.json. Replace an older file.',
          'Restart nothing: running programs find the key by themselves. They go back to the cluster when it answers again.',
        ],
      },
    },
    reason: 'Reason',
    reasonHint: 'It is recorded with your name. The vendor sees it.',
    reasonMissing: 'Say in a sentence what has happened.',
    willBe: (number, total) => `This will be the ${ordinal(number)} of ${total} in three months.`,
    noneLeft: (day) => `None is free until ${day}.`,
    ended: 'The contract has ended. Only a supervisor of the vendor can give an emergency key.',
    exists: "Today's key exists already.",
    again: 'Making it again today gives the same key and does not count twice.',
    action: "Make today's key",
    given: (name) => `Today's key for ${name}`,
    notReader: 'Ask a technician or administrator of the company.',
    quota: 'Quota',
    inThreeMonths: 'in three months',
    usedOf: (total) => `of ${total} used`,
    left: 'Left',
    next: 'The next one is free on',
    more: 'Do you need more?',
    call: (phone) => `Call the vendor: ${phone}`,
    before: 'Made before',
    noneYet: 'None so far',
    noneYetHint: 'When you need one, it is ready within seconds, also on a Sunday.',
    day: 'Day',
    who: 'Who, reason',
    state: 'State',
    today: 'good today',
    over: 'over',
    byPhone: 'by telephone',
    none: 'No activated installation',
    noneHint: 'An emergency key needs an installation that has had an authorization.',
  },
  activation: {
    none: 'No id to activate',
    noneHint: 'An administrator of the company creates the id on the page Installations.',
    guide: 'Step by step',
    reach: (address) => `Check that a member of the cluster reaches ${address} (HTTPS, outbound only).`,
    distribute: 'Give the installation its units, if it has none yet:',
    code: 'Copy the activation text. It is shown when the id is created. If you no longer have it, make another code.',
    configuration: {
      title: 'Public key and configuration',
      when: 'An activation in the monitor needs none of this. You need it behind a proxy, without internet, for tranca activate in a terminal, and when the vendor changes its key.',
      save: (file) =>
        `Save ${file} beside node.yml on each member (Linux: /etc/tranca). If the file exists, add the new text at its end. ERP programs with emergency mode need the same key.`,
      download: 'Download the public key',
      add: 'Add these lines. If there is a section license already, put them into it.',
      restart: 'Restart one member at a time.',
    },
    checkCommand: 'Look without changing anything',
    active: (cluster) => `The cluster ${cluster} renews its authorization automatically, once a day.`,
    now: 'Refresh now',
    usage: 'See what is sent to the vendor',
    trouble: 'If something goes wrong',
    answers: [
      [
        'The cluster does not reach the portal.',
        'Set up the configuration as this page shows, and add a line below url, with the same indentation: proxy: http://proxy.example:3128. Without any internet, use the page Without internet.',
      ],
      ['“The code is wrong or too old”', 'The code is good for seven days and once. Make another one here.'],
      [
        '“This id belongs to another cluster”',
        'An id belongs to one cluster only. Create a new id for this one, or restore the directory of the old one.',
      ],
      [
        '“Terms of use not accepted”',
        'An administrator of the company of the contract accepts them on the page Terms of use.',
      ],
      [
        '“The vendor signs with a key that this cluster does not know”',
        'The vendor has changed its key. Download the public key here, and follow the steps beside it.',
      ],
      ['The machine has burnt.', 'Restore the backup on another one. You need not activate again.'],
    ],
  },
}
