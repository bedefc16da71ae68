/**
 * The English text of each health finding, by code. The first sentence describes the situation, and the rest says what
 * to do.
 */
export const en = {
  noLeader:
    'No member that answers here leads: {there} of {all} voters answer. They serve no ERP until they have a leader. Open the monitor at the address of a member, because a virtual address needs a leader.',
  votes: '{there} of {all} voters are up, and {leader} leads. Machines that may still fail: {spare}.',
  votesNone:
    '{there} of {all} voters are up and {leader} leads: if one more fails, the cluster stops. Bring the missing members back.',
  votesInvited:
    'Only {leader} has a vote: while it is down, no ERP is served. Invited, but without a vote yet: {names}.',
  votesSingle:
    'The cluster has one member, {leader}: while it is down, no ERP is served. Add two members, so that one machine may fail: tranca member invite NAME=HOST',
  members: 'Members that answer: all {count}.',
  memberSilent:
    '{name} does not answer at {client} ({reason:said}). Look at its log, and start it. If it runs, check its network and whether its disk hangs.',
  complaint: '{names}: {reason:said}',
  warning: '{names}: {reason:said}',
  connections: 'All {count} connections between members work, in both directions.',
  roundTrips: 'Round trips between members: {list}.',
  lineCut:
    '{from} and {to} do not reach each other, but both run: {third} reaches them. Repair the line or the firewall between them. Do not restore.',
  placeCutOff:
    '{leader} leads, but {name} in {place} does not reach it. The ERP servers in {place} are probably cut off too, and not served. To serve them instead of those near {leader}, stop {leader}. Check first: tranca doctor --before-stop {leader:arg}',
  unreached:
    '{from} does not reach {to} ({reason:said}). If the reason does not help, check the firewall between the two machines.',
  pathBroken:
    'One path from {from} to {to} does not work: {address} ({reason:said}). Check its cable and switch.',
  addresses: 'The configurations have the same members and addresses as the cluster.',
  configuredAlone:
    "The configuration of {node} names only itself. If its disk is lost, it cannot ask the others for its data. Add {names} to 'members' in the file if they are missing, and then reload {node}. It needs no restart. Their addresses are in: tranca member list",
  configuredOther:
    'The configuration of {node} has {written} as {field} of {name}, and the cluster has {is}. Correct the file. For a new host, run there: tranca member move {name:arg} --to HOST',
  configuredStranger:
    'The configuration of {node} names {name}, who is not in the cluster. Remove it from the file, or add the member.',
  address: '{name} has the virtual address {address}.',
  addressTwice: '{names} all have the virtual address {address}. Stop one of them now and look at its log.',
  addressNowhere: 'No machine has the virtual address {address}. Run: tranca address status',
  hardlocks: 'These members have a hardlock and may lead: {names}.',
  oneHardlock:
    'Only {name} has a hardlock that works: if it fails, nobody may lead. Run: tranca hardlock status',
  noHardlock: 'No member has a hardlock that works. Plug one in, or install an emergency key.',
  license: 'The license key of {customer} is valid until {validUntil:day}.',
  licenseEnds:
    'The license key ends with {validUntil:day}. After that day, nobody gets a license: ask your supplier for the next key.',
  licenseEnded:
    'The license key ended with {validUntil:day}: nobody gets a new license. Ask your supplier for the next key, and run: tranca key install',
  licenseEmergency: 'Only an emergency key gives licenses today. Ask your supplier for the next license key.',
  licenseGap:
    'The license ends with {validUntil:day}, and the next key begins on {validFrom:day}. In between, nobody gets a license: ask your supplier for a key for those days.',
  licenseRestricted:
    'The license key gives no licenses ({reason:said}). Run tranca key show, and ask your supplier.',
  licenseNotValidated:
    'The vendor has not confirmed the license key for too long. Run tranca key show: it says why.',
  drained: '{name} is drained since {sinceMs:moment}. If the maintenance is over: tranca undrain {name:arg}',
  versions: 'All members run version {version}.',
  versionsDiffer: 'Members run different versions: {list}. Finish the upgrade.',
  settings: 'The settings are the same on all members.',
  settingDiffers: '{setting} differs between members: {list}. Write the same value in all configurations.',
  clocks: 'The clocks agree.',
  clockAhead:
    'The clock of {name} is {offsetMs:duration} ahead of the clock of {leader}. Set up time synchronization (NTP) on both.',
  clockBehind:
    'The clock of {name} is {offsetMs:duration} behind the clock of {leader}. Set up time synchronization (NTP) on both.',
  clockTooFast:
    'The clock of {name} is {offsetMs:duration} ahead of the clocks of the other members. Set up time synchronization (NTP) on {name}.',
  clockTooSlow:
    'The clock of {name} is {offsetMs:duration} behind the clocks of the other members. Set up time synchronization (NTP) on {name}.',
  certificates: 'The first certificate of a member ends at {endMs:moment}.',
  certificateEnds: 'A certificate of {name} ({use}) ends at {endMs:moment}. Renew it: tranca cert renew',
  certificateEnded:
    'A certificate of {name} ({use}) ended at {endMs:moment}. Renew it now: tranca cert renew',
  certificateNotRenewed:
    'A certificate of {name} ({use}) ends at {endMs:moment}, and the member has not renewed it yet. Find out why, on that machine: journalctl -u tranca-renew',
  clientCertificateEnds:
    'The certificate of the client {name} ends at {endMs:moment}. Make a new one, and copy it to that client: tranca cert client /etc/tranca/certs {name:arg} --role {role:arg} --out {name:arg} --force',
  clientCertificateEnded:
    'The certificate of the client {name} ended at {endMs:moment}. It cannot connect until it has a new one: tranca cert client /etc/tranca/certs {name:arg} --role {role:arg} --out {name:arg} --force',
  moreClientCertificates:
    '{count:number} more {count:client needs|clients need} a new certificate. They are named when the first ones have theirs.',
  authorityEnds:
    'The authority of the cluster ends at {endMs:moment}. No certificate is valid after that. Begin a new one: tranca cert authority begin',
  foreignFiles:
    '{name} runs as {user}, and {file} belongs to another user. Run: chown -R {user:arg} {directory:arg}',
  disks: 'The disks have room: at least {free} GB.',
  diskInMemory:
    '{name} keeps {path} in memory, so a restart of its machine loses these files. Move the folder to a disk.',
  diskLow: '{name} has only {free} GB free at {path}. Make room, or use a larger disk.',
  diskFull: '{name} has only {free} GB free at {path}. Make room now: a node with a full disk stops serving.',
  filesFull: '{name} can create almost no more files at {path} (inodes). Remove files that nobody needs.',
  syncTimes: 'The disks are fast: a write takes at most {time} ms.',
  diskSlow:
    'A write to the disk of {name} takes {syncMs:duration}. Find out what else uses this disk, or use an SSD.',
  descriptors: 'All members may open enough files and connections.',
  descriptorsFew: '{name} may open only {max} files and connections. Set LimitNOFILE=65536 in its service.',
  descriptorsFull:
    '{name} has {open} of {max} files and connections open. Set LimitNOFILE=65536 in its service.',
  backup: 'The last backup is {ageMs:duration} old, at {name}.',
  backupOld:
    'The last backup is {ageMs:duration} old, at {name}. Look at its log to see why it writes no new one. Until that is repaired, keep a copy by hand: tranca backup --out FILE',
  neverBackedUp:
    '{name} has no backup that can be read. The first one comes by itself, when the member has run for a minute. If none comes, look at its log.',
  memberBeforeRestore:
    '{name} has data from before the restore, and must join again. Use tranca node repair on its machine, or get a line to join with: tranca member invite {name:arg}',
  backupsWithData:
    'All backups are on the disks that have the data. Set backup.command, so that each one is copied to another place: see docs/backup-copies.md.',
  backupSent: 'A backup last left the machine {ageMs:duration} ago, from {name}.',
  backupNotSent:
    'No backup has left the machines yet, so backup.command is untested. Each member runs it when it has written a backup. Look again in two minutes.',
  backupSentOld:
    'The newest backup that has left the machines is {ageMs:duration} old, from {name}. A restore after a loss of all machines would lack everything since then. Repair backup.command: see docs/backup-copies.md.',
  backupCommandMissing:
    'Backups do not leave {name}: the program of backup.command does not start ({code}). Check that it is installed, and that the user {user} may run it. The service sees nothing in /home, /root and /tmp.',
  backupCommandFailed:
    'Backups do not leave {name}: backup.command has failed with exit status {code}, and will be repeated. Check the destination, and the credentials of the user {user}. To see its messages, run it by hand as that user: see docs/backup-copies.md.',
  backupCommandSlow:
    'Backups do not leave {name}: backup.command was killed after {minutes:number} min, and will be repeated. Check the connection to the destination. If the copy needs more time, raise backup.commandMinutes.',
  recoveryFileOutdated:
    'The recovery file of {atMs:moment} has other settings than the members ({list}). A restore would use those of the file. If the members are right, run: tranca backup --recovery-file FILE',
  upgradeSame:
    'The members run {version}, as this program does. To check an upgrade, run this command with the new version.',
  upgradeFrom: 'From version {list} to {version}.',
  upgradeOutdated:
    'The cluster uses feature level {level}, and this version ({version}) knows levels up to {known}. It cannot take part: use a newer one.',
  upgradeStopAll:
    'The members run {list}, and cannot be upgraded to {version} one at a time. Stop the programs and all members, install, and start all. Upgrade the libraries of the programs in the same pause. The data is converted by itself.',
  upgradeLibraries:
    'Programs with a library from before 0.6.0: {count}, such as {names}. An upgraded member refuses them: upgrade their libraries first.',
  upgradeEncoding:
    'Line {line} of {file} is not UTF-8 text, and version {version} refuses such a file. Open the file in an editor, and save it with the encoding UTF-8. Then run this check on the other members too.',
  upgradeUnread:
    'The encoding of {file} was not checked, because that file is missing, or you may not read it. Run this check as root on each member, with --config if its configuration is elsewhere.',
  upgradeLevel:
    'After the last member, the cluster goes from feature level {level} to {known} automatically. Then no member can go back.',
  upgradeReversible: 'The feature level stays {level}: each member could go back.',
  upgradeOrder: 'One after the other, the leader last: {names}. Before each: tranca drain NAME --for 1h',
  stopFine: '{name} may stop: {there} of {all} voters remain, and one of these can lead: {names}.',
  stopNoLeader: 'Do not stop {name}: the cluster has no leader now.',
  stopAlone:
    'Do not stop {name}: no other member has a vote. Add machines first: tranca member invite NAME=HOST',
  stopNoMajority:
    'Do not stop {name}: {there} of {all} voters would remain, and {needed} are needed. Away now: {away}.',
  stopDiskHangs:
    'Do not stop {name}: the disk of {names} hangs, so {there} of {all} voters could still write, and {needed} are needed. Repair that disk first.',
  stopLastResort:
    '{name} may stop, but then only a drained member or a witness can lead: {names}. It takes over after about three election time-outs.',
  disksHang:
    'The disk of {names} hangs, and only {there} of {all} voters can write: no ERP is served. Repair that disk, or start the members that are missing.',
  places: 'The cluster survives the loss of any one of its places: {places}.',
  placeUnknown:
    '{name} has no place, so it is not known what the loss of a place would stop. Run: tranca member set {name:arg} --place PLACE',
  placeHasMajority:
    'If the place {place} is lost, the cluster stops: the other places have no majority. To survive that, spread the voters over three places.',
  placeHasHardlocks:
    'If the place {place} is lost, no member with a hardlock is left. Give a hardlock to a member in another place.',
  placeBridgesCut:
    'If the place {place} is lost now, the cluster stops: the other members do not reach each other.',
  stopLineCut:
    'Do not stop {name}: the other members do not reach each other, so the cluster stops without it.',
  stopNoSuccessor: 'Do not stop {name}: nobody else may lead. Look at tranca promote --dry-run',
  clusterSlow:
    'The members answer slowly, or not at all. Whether the ERP is served is not known: check the load of the machines, and the network.',
  nobodyAnswers:
    'No member answers. Check that the machines are on and in the network, and look at their logs.',
  noMajority:
    'The members that answer here are no majority: it takes {needed} of the {all} voters. Start the missing members, or repair the network to them. A restore loses data, and is only for machines that you know to be lost for good. Open the monitor at the address of a member, because a virtual address needs a leader.',
  othersMayServe:
    '{names} cannot be reached from here, and may still be serving. A cut line looks the same as machines that are off. To find out, ask whether the ERP works at their place, or run on one of their machines: tranca status',
  outageOver:
    'Nobody led for {forMs:duration}, until {atMs:moment}. ERPs were not served, and may have lost their sessions and locks. Such outages in the last 24 hours: {count}. Check the network and the machines, and see: tranca history',
  clusterRestarted:
    'The cluster was down, and started again at {atMs:moment}. ERPs may have lost their sessions and locks. If nobody stopped the members, check their power and their logs.',
  electionsRepeated:
    'The leader was lost {count} times in the hour before {atMs:moment}. Check the network, the disks and the load of the machines, and see: tranca history',
  startsRepeated:
    '{name} started {count} times in the hour before {atMs:moment}. If nobody restarted it, look at its log.',
  machineRetired:
    'This machine is retired: another one has replaced it as {name}, at {peer}. It sends no alarms and no heartbeat. Switch it off, and erase its disk: it still has the keys of the cluster.',
  memberNotJoined:
    '{name} is invited, but has no data yet, and does not answer at {client} ({reason:said}). Run its tranca join line on {name}. If that has been done, look at the log of {name}. Only if the line is lost or older than an hour, replace it: tranca member invite {name:arg}',
  lagging:
    '{name} is behind. It still receives data from the others. If that takes long, check its disk and network.',
  configuredPart:
    'The configuration of {name} does not name {names}. Nothing to do: the member learns the list from the cluster.',
  addressNotAnnounced:
    '{name} has the virtual address {address}, but could not announce it ({reason:said}). ERPs may go on sending to the machine that had it before. Check that arping of iputils is installed, and run: tranca address status',
  addressTrouble:
    '{name} cannot have the virtual address {address} at {device} ({reason:said}). Run: tranca address status',
  http: 'The HTTP port answers at {names}.',
  directory: 'The directory {url} works for {names}.',
  directoryUnreachable:
    'The directory {url} does not answer {names} ({detail:said}). Check the server, the firewall and http.directory.urls.',
  directoryCertificate:
    'The certificate of the directory {url} is refused by {names} ({detail}). Check its dates, and that http.directory.ca has its authority.',
  directoryCertificateName:
    'The certificate of the directory {url} is for another name. On {names}, write the name that it has into http.directory.urls.',
  directoryCaFile:
    'The file of http.directory.ca cannot be used on {names} ({detail:said}). It must have certificates in PEM, and the user of the node must be able to read it.',
  directoryPasswordFile:
    'The file of http.directory.bindPasswordFile cannot be used on {names} ({detail:said}). It must have one line and mode 0600, and belong to the user of the node.',
  directoryBindRefused:
    'The directory {url} refuses the service account of {names} ({detail:said}). Check the account, http.directory.bindDn and the password in bindPasswordFile.',
  directoryBaseMissing:
    'The directory {url} does not show {detail} to {names}. Check http.directory.base, and the rights of the service account.',
  directoryNoPeople:
    'The directory {url} shows nobody with {detail} to {names}. Check http.directory.base and nameAttribute, and the rights of the service account.',
  directoryGroupMissing:
    'The directory {url} shows no group {detail} to {names}. Check http.directory.groups, and the rights of the service account.',
  directoryFailed:
    'The directory {url} gives an error to {names} ({detail}). Check http.directory, and the log of that server.',
  directoryNoLocalAdmin:
    'No administrator can sign in to the monitor with a password while the directory is down. Run: tranca user add NAME --role admin',
  httpSilent:
    'The HTTP port of {name}, {address}, does not answer ({reason:said}). Programs that use HTTP get nothing there. Look for "gateway" in its log.',
  noHardlockTomorrow:
    'No member has a hardlock that works. When the emergency key ends at midnight, nobody may lead. Run: tranca hardlock status',
  tpmsNotListed:
    'No member has a hardlock, because the license key does not list the TPM of {names}. First get an emergency key, which brings the licenses back for today: run tranca key emergency --reason TEXT, or install one from the vendor. When all machines have joined, ask the vendor for a new key with this request: tranca hardlock tpm request --all --out FILE',
  tpmsNotListedTomorrow:
    'When the emergency key ends at midnight, the licenses stop, because the license key does not list the TPM of {names}. When all machines have joined, run tranca hardlock tpm request --all --out FILE, send the file to the vendor, and install the answer: tranca key install',
  hardlockOld:
    'A few power cuts can lock the TPM of {name}, because its clone is of the older kind. Run tranca hardlock tpm request --all --out FILE, send the file to the vendor, and install the answer: tranca key install',
  hardlockAway:
    '{name} has a hardlock, but is down or cut off: start {name}. If it runs, mend its connection.',
  cannotLead:
    '{name} has not proved a hardlock of the key. Without one, it leads only as a last resort, and then gives no new licenses. Run: tranca hardlock status',
  licenseMissing:
    'No license key is installed. Nobody gets a license until you install the file that the vendor sent: tranca key install FILE',
  validationFails:
    'The online validation of the license has failed for more than a day. The cause: {cause:said} ({reason:said}). Try it now: tranca key refresh',
  vendorRefuses:
    "The vendor does not renew the license: {reason:said}. The installed key works until its end. Look at the vendor's portal, or talk to the vendor.",
  vendorKeyUnknown:
    "The vendor signs with a key that this cluster does not accept, so the license is not renewed. The page Installations of the vendor's portal says what to do; otherwise ask the vendor.",
  noUnits:
    "This installation has no units yet. Distribute the contract at the vendor's portal, then run: tranca key refresh",
  productNearlyFull:
    '{name} ({product}): {used:number} of {total:number} in use. It is nearly full: look who is idle, or reserve units.',
  homologationFull:
    '{name} ({product}): {used:number} of {total:number} in use in homologation. These units do not count for production.',
  productOver:
    '{name} ({product}) is over its limit: {used:number} of {total:number} in use. No further user gets it. Reduce the use by {count:number}, or ask your supplier for a larger contract.',
  seatsEnding:
    'Seats end on {endMs:moment}, even those in use, because the license key does not cover them: {list}. Install a key that does. If a product is only over its limit, it is enough that some users sign out.',
  productDropped:
    '{name} ({product}) is no longer in the license key, but is still in use. No further user gets it. If you still need it, ask your supplier for a key that has it.',
  productFull:
    '{name} ({product}): {used:number} of {total:number} in use. The next user will be refused in: {features}.',
  productQueued:
    '{name} ({product}): {used:number} of {total:number} in use. {queued:number} {queued:request waits|requests wait} for a unit.',
  usersWaiting:
    '{name} ({product}): {count:number} {count:request waits|requests wait} for a unit in {installation:said}, because {cause:said}. For details, run: tranca license explain {wanted:arg}{request:options}',
  everybodyRefused:
    'Nobody gets a license, because {cause:said}. The last {count:number} users who asked were refused. Check what has changed in the ERP, the license rules or the key. The ERP gets the details with each refusal.',
  usersRefused:
    '{name} ({product}): {count:number} {count:user is|users are} refused in {installation:said}, because {cause:said}. For details, run: tranca license explain {wanted:arg}{request:options}',
  siteLeaseLate:
    'The site {site} has not renewed its lease of {title} ({product}), which ends on {endMs:moment}. Then its users get no units. At the site, check that the service tranca-site runs. To see what keeps it from renewing, run there: tranca site run --once',
  siteLeaseEnded:
    'The lease of {title} ({product}) has ended: this site has no units from its center. Check that the service tranca-site runs. To see what keeps it from renewing, run: tranca site run --once',
  siteLeaseEndedThere:
    'The lease of the site {site} for {title} ({product}) has ended, so its users get no units from here. At the site, check that the service tranca-site runs. If the site needs no units any more, run here: tranca site recall {site:arg} --product {product:arg}',
  siteLoansOutlast:
    '{count:number} {count:loan|loans} of {title} ({product}) {count:lasts|last} longer than the lease of this site. Without a renewal, the center gives the same units to others. Do not recall the site before they end: tranca license borrowed --product {product:arg}',
  siteNamedTooMany:
    '{title} ({product}) has {count:number} more named {count:user|users} than this site has units, so the center may give the same units to others. Let the center delegate more units, or remove a name: tranca license unassign {product:arg} USER{namespace:options}',
  siteMoreLeases:
    '{count:number} more {count:lease needs|leases need} attention. At the center, run: tranca site list',
  siteNumbersTwice:
    "The site {site} and {other:said} have both issued numbers of {counter} from {first} to {last}. Correct the documents in the ERP. The site has no range of this counter, so give it one. At the center, run: tranca sequence authorize {sequence:arg} {rangeFrom:arg} {rangeTo:arg} --site {site:arg}{company:options}{branch:options}{namespace:options} --new-counter --reason 'shared series'",
  siteNumbersOutside:
    "The site {site} has issued numbers of {counter} from {first} to {last} without a range, so the center may issue them too. Give it a range. At the center, run: tranca sequence authorize {sequence:arg} {rangeFrom:arg} {rangeTo:arg} --site {site:arg}{company:options}{branch:options}{namespace:options} --new-counter --reason 'shared series'",
  siteNumbersWereTwice:
    'The site {site} and {other:said} have both issued numbers of {counter} from {first} to {last}. The site has a range now. When you have corrected the documents in the ERP, run at the center: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}',
  siteNumbersNext:
    "The site {site} has issued numbers of {counter} up to {last}, and the center is about to issue them again. This command records them as a gap. Mark that gap as used, and do not declare it. At the center, run now: tranca sequence set {sequence:arg} {last:arg}{scope:options} --new-counter --reason 'issued at a site'",
  siteNumbersWereOutside:
    'The site {site} has issued numbers of {counter} from {first} to {last}, outside its ranges. If the center has not passed them, move its counter beyond them with tranca sequence set. Mark the new gap as used, and do not declare it. Then run at the center: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}',
  siteNumbersAgain:
    "The counter {counter} of the site {site} went back, so it may issue {first} to {last} again. This warning stays until you give tranca sequence configure the option --dismiss-warnings at the center. First run at the site: tranca sequence set {sequence:arg} {last:arg}{scope:options} --new-counter --reason 'issued before'",
  siteRangeUnknown:
    "The site {site} has the range {first} to {last} of {counter}, but the center does not know it, perhaps since a restore. At the center, run: tranca sequence authorize {sequence:arg} {first:arg} {last:arg} --site {site:arg}{company:options}{branch:options}{namespace:options} --new-counter --reason 'given before'",
  siteRangeNotFetched:
    'The site {site} has not fetched the range {first} to {last} of {counter}, so it may issue the numbers of the center. At the site, check that the service tranca-site runs. To fetch the range now, run there: tranca site run --once',
  siteMoreNumbers:
    'The numbers of sites have {count:number} more {count:conflict|conflicts}. They are shown when those above are solved.',
  moreBlocked:
    'People wait or are refused in {count:number} more {count:case|cases}. To list the refusals, run: tranca license denials',
  moreProducts:
    '{count:number} more {count:product is|products are} full or nearly full. The list of licenses has them all.',
  metricDiffers:
    "Two namespaces report different values of {productName} ({product}) for the company '{company}': {countedIn} reports {counted:number}, and {otherIn} reports {other:number}. Only the latest report counts. If these are two companies, let their programs report different company codes. Customers with contracts of their own need a cluster each.",
  gateHasUnit:
    'A named unit of {productName} ({product}) belongs to {user}, a user that an older gate invented. When all gates are upgraded, free it: tranca license unassign {product:arg} {user:arg} --installation {installation:arg}{namespace:options}',
  moreGateUnits:
    'Users that an older gate invented have {count:number} more named {count:unit|units}. To see them, run: tranca license named',
  lockStuck:
    "The lock {lock} in {namespace} has kept requests waiting for {waitedMs:duration}. {holder} has held it for {heldMs:duration}. Waiting: {waiters}. If the holder hangs, stop it, or take the lock away: tranca lock release {lock:arg} --force --token {token:arg}{namespace:options} --reason 'stuck lock'",
  lockRefuses:
    "The lock {lock} in {namespace} has turned away {count:number} {count:request|requests}, the last one {ageMs:duration} ago. {holder} has held it for {heldMs:duration}. Turned away: {senders}. If the holder hangs, stop it, or take the lock away: tranca lock release {lock:arg} --force --token {token:arg}{namespace:options} --reason 'stuck lock'",
  locksStuck:
    "{holder} keeps others out of the lock {lock} in {namespace}, and out of {count:number} more. It has held that lock for {heldMs:duration}. Kept out: {waiters}. If the holder hangs, stop it, or take these locks away: tranca lock release {locks:arg} --force --token {tokens:arg}{namespace:options} --reason 'stuck lock'",
  manyLocksStuck:
    "{holder} keeps others out of the lock {lock} in {namespace}, and out of {count:number} more. It has held that lock for {heldMs:duration}. Kept out: {waiters}. If the holder hangs, stop it, or end its session, whose other owners then lose what they hold too: tranca session end {session:arg} --reason 'stuck lock'",
  moreLocksStuck:
    'At least {count:number} more {count:lock is|locks are} stuck. To see the queues of a namespace, run: tranca lock list --queued',
  setBackLess:
    "The cluster was set back to older data, for example by replicas or snapshots: on {atMs:moment}, {witness} had less than before. It has ended all sessions and holds all sequences. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle",
  setBackAhead:
    "The cluster was set back to older data, or a copy of it has served: on {atMs:moment}, {witness} knew changes that the cluster lacks. It has ended all sessions and holds all sequences. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle",
  setBackWithoutCounters:
    "The older data has no counter. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle",
  copyUsed:
    '{client} has used a copy of this cluster, and came here at {atMs:moment}. The copy ran while this cluster served, so sessions and counters go on. After a rehearsal, nothing needs to be done. If the copy has numbered real documents, stop it, and set the counters to the largest numbers in the ERP.',
  sequencesHeld:
    "{count:number} {count:counter gives|counters give} no numbers since the restore. If you have a zip of the invoices, give it to the page or the command. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle",
  unsettled:
    '{count:number} {count:counter gives|counters give} no numbers since an emergency. Find the largest number in the ERP, and set the counter to it. To see which counter, run: tranca health',
  issuedTwice:
    '{count:number} {count:number was|numbers were} issued twice in an emergency. Correct the documents in the ERP. To see a number, and how to end this alarm, run: tranca health',
  inDoubt:
    '{count:number} {count:number is|numbers are} in doubt: nobody has reported yet whether a document has {count:it|them}. That is normal for a moment. If it lasts: tranca sequence reconcile --settle',
  sequenceEnds:
    'Sequence {name} has used {percent}% of its numbers. Numbers left: {left:number}. Agree on a new prefix or series with the vendor of the ERP.',
  moreSequences:
    '{count:number} more {count:sequence is|sequences are} near the end. The list of sequences has them all.',
  numberSetAside:
    "Number {value} of {name} may be on a document, and is set aside (numbers set aside: {count:number}). Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  numbersPassedOver:
    "Number {value} of {name} is rolled back again and again, so it is offered only now and then (such numbers: {count:number}). A document may have it already. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  counterFailing:
    "The next number of {name} is rolled back again and again. Look at the error in the ERP: the cause may be the database, or one faulty document. Documents may also have numbers such as {value} already. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  moreFailingNumbers: '{count:number} more {count:counter has|counters have} numbers that fail.',
  numbersStranded:
    '{name} has {count:number} free {count:number that|numbers that} no document will get. A later one is in use, so this is a hole. See it, and declare it: tranca sequence gaps {sequence:arg}{scope:options}',
  periodBeganLate:
    "{name} began after {to}, perhaps because a program sent the largest number of an earlier period as its seed. Let it go on. If no document of {period} has {from} to {to}, make them a gap: tranca sequence declare {sequence:arg} {from:arg} {to:arg}{scope:options} --reason 'left out when the period began' ; if documents have them: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  prefixIgnored:
    "The program {client} asks for the prefix '{want}', but {name} has '{have}' and keeps it. If the program is right: tranca sequence configure {sequence:arg} --number-prefix {want:arg}{namespace:options} ; if each company or branch has its own prefix, put the word company or branch in braces there; if the sequence is right: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  startIgnored:
    "The program {client} asks for the start '{want}', but {name} has '{have}' and keeps it. If the program is right: tranca sequence configure {sequence:arg} --start {want:arg}{namespace:options} ; if the sequence is right: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  offsetIgnored:
    "The program {client} asks for the offset '{want}', but {name} has '{have}' and keeps it. If the program is right: tranca sequence configure {sequence:arg} --utc-offset {want:arg}{namespace:options} ; if the sequence is right: tranca sequence configure {sequence:arg} --dismiss-warnings{namespace:options}",
  moreUnexpectedNumbers:
    '{count:number} more {count:warning is|warnings are} about the start or the settings of a sequence.',
  moreStranded:
    '{count:number} more {count:counter has|counters have} free numbers that no document will get.',
  reconciled: 'The sequences agreed with {count:number} {count:document|documents} {ageMs:duration} ago.',
  documentsDiffer:
    "{count:number} {count:number of|numbers of} {name} did not agree with the documents {ageMs:duration} ago. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  reconciledLongAgo:
    '{name} was last compared with its documents {ageMs:duration} ago. Check the daily job that runs: tranca sequence reconcile {sequence:arg}{namespace:options}',
  moreReconciliations:
    '{count:number} more {count:comparison|comparisons} with the documents found differences, or {count:is|are} old.',
  gapsDue:
    "{count:number} {count:gap|gaps} to declare by {nextMs:date}. The monitor's page Numbers shows whether documents may have these numbers. Declare the unused ones to the tax authority, with the ERP, and note its answer. Do not declare a gap that 'tranca sequence gaps' shows as lost: run 'tranca sequence reconcile --settle' with all documents since the backup.",
  gapsOverdue:
    "{overdue:number} {overdue:gap is|gaps are} overdue. The monitor's page Numbers shows whether documents may have these numbers. Declare the unused ones to the tax authority, with the ERP, and note its answer. Do not declare a gap that 'tranca sequence gaps' shows as lost: run 'tranca sequence reconcile --settle' with all documents since the backup.",
  countersHeld: 'These counters are held: {counters}.',
  counterMissing:
    "The ERP gets no numbers of {counters}: the restored data has no such counter. It may have begun after the backup. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  counterStuck:
    "{name} is stopped at number {value}: each document that gets it is rolled back. Look for that number in the ERP. If no document has it, the ERP's error names the cause. If one has it, move the counter past it, or past the last number of an import: tranca sequence set {sequence:arg} {value:arg}{scope:options} --reason 'already on a document'",
  counterUsedUp:
    'The ERP gets no numbers of {counters}: all are used. Agree on a new series with the vendor of the ERP.',
  counterUnauthorized:
    'The ERP gets no numbers of {counters}: no authorized range has one for today. Ask the authority for a new range, and see: tranca sequence authorize --help',
  counterWaits:
    "The ERP gets no numbers of {counters} until earlier ones are confirmed or returned. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  countersUnnamed:
    'The ERP gets no numbers of {count:number} {count:counter|counters}. To see which, an administrator runs: tranca doctor',
  sessionsExceeded:
    'The limit of sessions is reached in a namespace, so no other program can connect there. Find the program that does not close its sessions: tranca session list',
  namesExceeded:
    'The limit of locks, codes, semaphores or counters is reached in a namespace, so new ones are refused there. Find the program that makes so many: tranca session list',
  memoryOfSequences:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {count:number} sequences in namespace {namespace}, most of them named {pattern}. Correct the program that makes them. If they are a mistake, see what this would remove: tranca sequence remove {pattern:arg} --records FILE{namespace:options} ; if they are needed, give all members a larger heap: see docs/limits.md.',
  memoryOfCounters:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {count:number} counters in namespace {namespace}, most of them named {pattern}. If a program puts an id into the company or branch, correct it, and see what this would remove: tranca sequence remove NAME --company PATTERN --branch PATTERN{namespace:options} ; for old periods of a sequence, see what this would remove: tranca sequence remove NAME --before PERIOD --records FILE{namespace:options} ; if they are needed, give all members a larger heap: see docs/limits.md.',
  memoryOfLocks:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {count:number} locks in namespace {namespace}, most of them named {pattern}. Correct the program that does not release them. Find it: tranca lock list{namespace:options} ; restart it, or end its session: tranca session end ID --reason TEXT ; if they are needed, give all members a larger heap: see docs/limits.md.',
  memoryOfCodes:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {count:number} codes in namespace {namespace}, most of them named {pattern}. Correct the program that does not release them. Find it: tranca lock list --codes{namespace:options} ; restart it, or end its session: tranca session end ID --reason TEXT ; if they are needed, give all members a larger heap: see docs/limits.md.',
  memoryOfSemaphores:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {count:number} semaphores in namespace {namespace}, most of them named {pattern}. Correct the program that makes them. See them: tranca semaphore list{namespace:options} ; if they are needed, give all members a larger heap: see docs/limits.md.',
  memoryOfSessions:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {what:said} in namespace {namespace}. Correct the program that keeps so many; a restart frees no leases or seats. Find it: tranca session list ; restart it, or end its session: tranca session end ID --reason TEXT ; if they are needed, give all members a larger heap: see docs/limits.md.',
  memoryOfNumbers:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {what:said} in namespace {namespace}. If a program still keeps them open, correct it: tranca session list ; settle those in doubt: tranca sequence reconcile --settle{namespace:options} ; if they are needed, give all members a larger heap: see docs/limits.md.',
  removalUnfinished:
    'The removal of {pattern} in namespace {namespace} is not finished, and these counters give no numbers. Unless it is still running, repeat the command that began it.',
  memoryOfRecords:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}: {role:said} {what:said} in namespace {namespace}. If a program makes them by mistake, correct it. If they are needed, give all members a larger heap: see docs/limits.md.',
  memoryUnnamed:
    'The data takes {percent:number} % of the memory that the fullest heap allows ({members}, {heapMib:number} MiB), and {state:said}. To see what takes it, an administrator runs: tranca doctor',
  memoryExceeded:
    'The members have no memory for more names or numbers in some namespace. Correct the program that makes so many, or give all members a larger heap: see docs/limits.md.',
  heapTight:
    '{name} uses {percent:number} % of its heap of {heapMib:number} MiB, and crashes if the heap fills up. The data takes about {dataMib:number} MiB of it. Give the member a larger heap, or run its monitor as a separate process: see docs/limits.md.',
  sessionsNearLimit:
    'Namespace {namespace} has {count:number} sessions, and may have {max:number}. Find the program that does not close its sessions: tranca session list',
  clientSessionsNearLimit:
    'The certificate or token {client} has {count:number} sessions, and may have {max:number}. Find the program that does not close its sessions: tranca session list',
  clientLeasesNearLimit:
    'The certificate or token {client} has {count:number} lock leases, and may have {max:number}. Let its program release them, or take them for a shorter time. See their names: tranca lock list{namespace:options}',
  numbersNearLimit:
    'Namespace {namespace} has {count:number} numbers that are open or in doubt, and may have {max:number}. Find the program that does not confirm or return its numbers: tranca session list ; see those in doubt: tranca sequence list --in-doubt{namespace:options}',
  countersUnchecked:
    'The numbers of further counters in namespace {namespace} are not checked against their databases, because the members have no memory for it. A loss of their commits would go unnoticed. Remove old periods, or give all members a larger heap: see docs/limits.md.',
  numbersPartlyUnknown:
    'The sequences of {count:number} {count:namespace|namespaces} were not read completely, such as {namespace}. The cluster is still holding or copying counters there, too many need attention, or the time ran out. Other findings may be missing for them.',
  alarms: 'The alarm job runs on {names}, and no delivery has failed.',
  historySent: 'The history goes to {target}.',
  historyUndelivered:
    '{target} has not taken the history since {sinceMs:moment} ({cause:said}); lines that wait: {count:number}. Check that server, and that every member reaches it.',
  historyUnreachable:
    '{name} cannot reach {target} ({cause:said}). If it leads, the history will not arrive there. Check the firewall between them.',
  historyDropped:
    'The audit trail has a hole: lines {lines} were dropped before they were sent. Note it for your auditor; tranca history --send-to, run again, ends this warning.',
  historyRestored:
    'The audit trail may have a hole: the restore of {atMs:moment} lost any unsent lines from number {first} on. Note it for your auditor; tranca history --send-to, run again, ends this warning.',
  alarmFailed:
    '{name} could not deliver its last alarm ({cause}). Repair that, and run there: tranca alarm --test',
  watcherFailed:
    '{name} could not send its last heartbeat ({cause}). Repair that, and run there: tranca alarm --test',
  alarmSettings:
    '{name} cannot read its settings for alarms ({cause}). Correct them, and run there: tranca alarm --test',
  alarmJobIdle:
    'The alarm job of {name} has not run for three minutes. Look there: systemctl status tranca-alarm.timer tranca-alarm',
  alarmsNone: '{name} sends alarms to nobody. Write alarm.yml there: see docs/watching.md.',
  served: 'ERPs are served at {address}. {names} wrote through it {ageMs:duration} ago.',
  servedHttp: 'HTTP is served at {address}. {names} reached the leader through it {ageMs:duration} ago.',
  serviceAnswers:
    'Tranca answered {names} at {address} {ageMs:duration} ago. The members cannot log in there, so they tried no more.',
  servedItself:
    "Only {names} itself has tried {address}. That says nothing about the network: run tranca probe on an ERP's machine.",
  serviceUnconfirmed:
    "Only the leader {name} answers at its client port, so no member confirms that ERPs are served. Check the firewalls, and run tranca probe on an ERP's machine.",
  alarmsDiffer:
    'The alarm targets or the watcher of {names} are not those of {name}. Give all members the same alarm.yml.',
  serviceUnknown:
    'It is not known whether ERPs are served. No member has finished a try lately: run this again in a few seconds.',
  serviceInterrupted:
    'The last try of {names} at {address} failed ({step:said}: {reason:said}). During a failover that is normal: run this again in half a minute.',
  notServed:
    'ERPs are not served at {address}: the tries of {names} have failed for {forMs:duration} ({step:said}: {reason:said}). If no other finding names the cause, check routes, firewall and any load balancer between the members and this address.',
  notServedFrom:
    '{name} has not been served at {address} for {forMs:duration} ({step:said}: {reason:said}). Another member is, so check the routes and the firewall of {name}: ERPs in its network may be cut off too.',
  balancerSilent:
    'The load balancer at {address} has served no member for {forMs:duration} ({step:said}: {reason:said}). Another one works, but ERPs that know only this one are not served: check it.',
  balancerSkips:
    'The load balancer has not asked {name} for /leader for {forMs:duration}, so it would send nobody there if {name} led. Check the address of {name} in the balancer, the firewall, and listen.admin: see docs/balancer.md.',
  balancerAsksNobody:
    'The load balancer asks no member for /leader, so it cannot know who leads. Check that it runs, its health check, and listen.admin of the members: see docs/balancer.md.',
  balancerNotCertified:
    'The certificate of {name} does not name the load balancer {address}. While it leads, ERPs that connect by this name refuse it: see docs/balancer.md.',
  addressNotCertified:
    'The certificate of {name} does not name the virtual address. While it leads, ERPs that connect by this address refuse it: make a new one with tranca cert member.',
  probeFailed: 'Not served at {address} ({step:said}: {reason:said}).',
  clientRefused:
    'The client "{name}" at {address} is refused ({reason:said}), last {ageMs:duration} ago. If it is one of your ERPs, give it valid credentials, and check them on its machine: tranca probe',
  memberAdminRevoked:
    'The certificate of the commands and alarms on {name} is revoked. Create a new one there: tranca cert client /etc/tranca/certs admin --role admin --out /etc/tranca --force',
  clientRevoked:
    'The revoked client "{name}" at {address} still tries to connect, last {ageMs:duration} ago. If you gave it a new certificate or token, let that in: tranca cert allow {name:arg} FILE',
  clientRefusedOnce:
    'The client "{name}" at {address} was refused {ageMs:duration} ago ({reason:said}). It becomes an alarm if it goes on.',
  moreRefusedClients:
    "{count:number} more {count:client was|clients were} refused. The members' logs name them.",
  clientsCutOff:
    '{count:number} of {of:number} sessions fell silent at {name} and expired {ageMs:duration} ago, and their clients have not come back: {clients}. Check their machines, and the network and firewall on the way. Run there: tranca probe',
  sessionsExpired:
    '{count:number} of {of:number} sessions expired together {ageMs:duration} ago: {clients}. Their programs ended without closing them, or lost the network.',
  memberSlow:
    '{name} has not answered in time at {client}, and it is not known yet whether it is slow or has just failed. Look again in a few seconds. If this stays, the other members still hear from it: check the load of its machine, and the firewall on the way there.',
  memberDiskFull: '{name} has stopped because its disk is full. Make room there: it starts again by itself.',
  membersUnknown:
    'Disks, settings and certificates of {names} are unknown. So there is no ok for what concerns all members.',
  nothingExamined:
    'It is not known whether ERPs are served: no member has reported in time. Check the load and the disks of the members, and run: tranca probe',
  findingsUnknown:
    'Not everything could be checked. If this lasts, look at the log of the leader. To check now, run: tranca doctor',
  licenseUnknown:
    'The state of the licenses is unknown. The leader did not answer in time: try tranca key show.',
  numbersUnknown:
    'The state of the sequences is unknown. The leader did not answer in time, or these credentials may not see all namespaces.',
  diskUnknown:
    'The free room on the disk of {name} is unknown. The disk does not answer, or the data directory is gone.',
  containerUnsupervised:
    'Nothing renews certificates or sends alarms in the container of {name}. Start it with the command of the image, tranca node supervise.',
  containerRenewalIdle:
    "The renewal of certificates has not succeeded for minutes in the container of {name}. Read the container's log.",
  containerAlarmIdle: "The alarm job of {name} has not run for three minutes. Read the container's log.",
  timerIdle:
    '{unit} has not run for minutes on the machine of {name}. Run there: systemctl enable --now {unit}',
  numbersLost:
    "The table of database {database} lacks {count:number} confirmed {count:number|numbers} of {counter}: {numbers} (program {client}, server {server}). The database may have gone back in time, or a program may have stored them on another server, such as the old one after a move. None of them is issued again. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  numbersMaybeLost:
    "Database {database} may also have lost {count:number} {count:number|numbers} of {counter} that {count:was|were} open: {numbers}. Do not return them, because their documents may have left the company. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  numbersHeld:
    "Database {database} changed its server or its table with {count:number} open {count:number|numbers} of {counter}: {numbers}. No COMMIT is known for them, so they stay in doubt. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  tableEmptied:
    "The table tranca_numbers of database {database} was emptied or created again, and has no rows for {count:number} {count:number|numbers} of {counter}: {numbers} (program {client}, server {server}). Documents keep getting numbers, and this warning ends after a day. Keep the table out of your migrations. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  tableBehind:
    'Program {otherClient} does not see the latest rows of database {database} on server {otherServer}. The last good check was by program {client} on server {server}. If the database was moved, point {otherClient} to the new server, or stop it. If that server only lags, this warning ends by itself. If the database went back in time, the next document shows which numbers it lacks.',
  tableUnchecked:
    'Database {database} confirms numbers, but program {client} cannot check its table, so a loss of commits would go unnoticed. Error: {failure}. Run the database check of the client library (checkDatabase) with the settings of that program.',
  marksNotDeleted:
    'Program {client} does not delete old marks from the table of database {database} on server {server}, so the table keeps growing. Grant its database user DELETE on tranca_numbers.',
  foreignMark:
    'The table of database {database} has a mark of another cluster, such as a copy for a rehearsal. This cluster was running at that time, so it holds no counter. Keep test clusters away from real databases. This warning ends after a day.',
  moreNumbersLost:
    "Database {database} lacks {count:number} more {count:range|ranges} of numbers. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  lostNumbersUnknown:
    'Database {database} may lack more numbers than the cluster remembers. Compare each of its sequences with the documents, with tranca sequence reconcile in the namespace {namespace}.',
  databaseTwice:
    "Two tables answer for database {database}: on server {server} (program {client}) and on server {otherServer} (program {otherClient}). One of them lacks each of these numbers, whose documents may be on the other server: {numbers}. Stop the programs that use the wrong server. If no server has a document, name its number to 'tranca sequence declare --lost'. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  tableAhead:
    "Database {database} has a mark that the cluster does not remember, so the members may have been started from old copies. This database refuses the numbers that it has, and counters that it shares with another database are held. Other numbers and fencing tokens may repeat. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  committedAhead:
    "{client} saw number {value} of {counter} committed in database {database}, and the cluster has lost that number. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  newCountersHeld:
    "Since the restore, no new counter can begin in {count:number} {count:namespace|namespaces}, so the next period or branch will get no numbers. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  secondDatabase:
    "Database {database} of {client} is a new table or a second database on a counter of database {first}. It took: {drawn}. In doubt for the first one: {waiting}. If it is a copy for tests, stop its programs. Open the monitor's page Numbers, or run: tranca sequence reconcile --settle{namespace:options}",
  neverReconciled:
    '{count:number} gapless {count:sequence has|sequences have} never been compared with the documents. Only that finds a number that a program has used twice. Every day, pipe the output of a query for the numbers of all documents into: tranca sequence reconcile {sequence:arg}{namespace:options}',
  unitDisabled: '{unit} is not enabled on the machine of {name}. Run there: systemctl enable --now {unit}',
} as const

/** The English phrases for codes that appear as values in health findings, such as the reasons that members report. */
export const wordsEn = {
  production: 'production',
  homologation: 'homologation',
  development: 'development',
  exhausted: 'too few units are free',
  reservedForOthers: 'a rule reserves the free units for others',
  overMax: 'the limit of a rule or a host is reached',
  excluded: 'a rule excludes them',
  coolDown: 'an administrator took their unit back',
  notAssigned: 'they are not named users',
  metricExceeded: 'a metric is over its limit',
  notInContract: 'the key lacks the product',
  unknownFeature: 'the key lacks the requested feature or module',
  theCenter: 'the center',
  notDistributed: 'this type of installation has no units',
  invalid: 'the request lacks a field that the product counts by',
  notYet: 'not yet valid',
  ended: 'ended',
  revoked: 'revoked',
  notValidated: 'no online validation',
  unreachable: "the vendor's service does not answer",
  timeout: 'no answer in time',
  refused: 'the vendor refuses this key',
  badAnswer: 'the answer could not be read',
  badSignature: 'the answer does not come from the vendor',
  otherRequest: 'the answer belongs to another request',
  serviceFault: 'the fault is at the vendor',
  duplicate: 'two clusters use this id',
  blocked: 'the id belongs to another cluster',
  retired: 'the id was given up',
  unknownId: 'the id is unknown',
  codeInvalid: 'the cluster must be activated again',
  eulaPending: 'the terms of use are not accepted',
  noContract: 'no contract is in force',
  unknownInstallation: 'the installation is unknown',
  unknownSerial: 'the key is unknown',
  silent: 'no answer',
  wrongPassword: 'wrong name or password',
  passwordExpired: 'its password has expired',
  accountDisabled: 'it is disabled',
  accountLocked: 'it is locked',
  'file.notFound': 'it is not there',
  'file.notPermitted': 'no permission',
  'file.exposed': 'other users can read it',
  'file.content': 'wrong content',
  lost: 'it has no majority',
  taken: 'another machine has it',
  noPermission: 'no permission',
  interfaceDown: 'the interface is down',
  failed: 'failed',
  ECONNREFUSED: 'nothing listens there',
  connect: 'connection',
  tls: 'TLS',
  login: 'login',
  session: 'session',
  write: 'write',
  license: 'license',
  closed: 'the other end closed the connection',
  otherCluster: 'another cluster answers there',
  noLeader: 'no member leads',
  notLeader: 'the member there does not lead',
  uncertain: 'the leader changed meanwhile',
  busy: 'a limit of connections or requests is reached',
  denied: 'these credentials are refused, or lack the right',
  unauthenticated: 'the credentials are refused',
  diskFull: 'the disk of the member is full',
  expired: 'the license key has ended',
  restricted: 'the license key gives no licenses',
  tokenWithoutTls: 'a token is sent only with TLS',
  CLOSED_EARLY: 'it closes the connection; it may expect TLS, or a certificate that it knows',
  targetUntrusted: 'an unknown authority has signed its certificate: name that authority with --send-ca',
  targetMisnamed: 'its certificate is for another name or address',
  targetEnded: 'its certificate has ended or is not valid yet, or a clock is wrong',
  targetCut: "it cuts the connection; it may expect TLS, or lack the cluster's present ca.crt",
  NOT_READ: 'it accepts the connection, but does not read to its end',
  UNEXPECTED_ANSWER: 'it answers, as no receiver of logs does',
  ECONNRESET: 'the other end cut the connection',
  EHOSTUNREACH: 'no machine answers at this address',
  ENETUNREACH: 'there is no route',
  ENOTFOUND: 'no machine has this name',
  EAI_AGAIN: 'the name server does not answer, and /etc/hosts lacks this name',
  CERT_HAS_EXPIRED: "the member's certificate has ended, or a clock is wrong",
  CERT_NOT_YET_VALID: "the member's certificate is not valid yet, or a clock is wrong",
  ERR_TLS_CERT_ALTNAME_INVALID: "the member's certificate is for another address",
  otherAuthority: "the member's certificate is of another authority",
  noTls: 'the other end does not speak TLS',
  needsTls: 'the other end closed the connection; it may expect TLS (--ca)',
  certificateEnded: "the client's certificate has ended",
  certificateNotYetValid: "the client's certificate is not valid yet, or a clock is wrong",
  certificateRevoked: "the client's certificate is revoked",
  unknownAuthority: "the client's certificate is of an unknown authority",
  notAClient: 'the certificate is not for a client of this cluster',
  badToken: 'the cluster does not know the token',
  noCredentials: 'neither a certificate nor a token was shown',
  notLicensed: 'the license key does not have this feature',
  sessionsExceeded: 'the cluster has as many sessions as it can hold',
  largestPart: 'the largest part is',
  growingPart: 'the part that grows is',
  nothingRefused: 'nothing is refused at the moment',
  growthRefused: 'some growth is refused',
  'kind.sessions': 'sessions',
  'kind.requests': 'stored answers and waiting requests',
  'kind.licenses': 'granted licenses',
  'kind.locks': 'locks',
  'kind.codes': 'codes',
  'kind.semaphores': 'semaphores',
  'kind.sequences': 'sequences',
  'kind.counters': 'counters',
  'kind.numbers': 'numbers that are open or in doubt',
  'kind.gaps': 'gap records',
  'kind.reports': 'reports and comparisons',
  'kind.checks': 'checks of databases',
  otherProgram: 'another program listens there',
} as const
