/** The findings of `tranca doctor` that the scene does not give tenant B, by the reason. */
const byReason = {
  'Only a count, or the absence of an answer': `
    moreClientCertificates siteMoreLeases siteMoreNumbers moreBlocked moreProducts moreGateUnits
    moreLocksStuck moreSequences moreFailingNumbers moreUnexpectedNumbers moreStranded reconciled
    moreReconciliations gapsDue countersUnnamed sessionsExceeded namesExceeded memoryUnnamed memoryExceeded
    moreRefusedClients numbersUnknown moreNumbersLost`,
  'Another state of a row of `databases`, as the planted numbersLost': `
    countersUnchecked numbersMaybeLost numbersHeld tableEmptied tableBehind tableUnchecked marksNotDeleted
    foreignMark lostNumbersUnknown databaseTwice tableAhead`,
  'From the reads of one namespace, as the planted numbersPassedOver': `
    numberSetAside periodBeganLate numbersPartlyUnknown`,
  'Another cause in `stops`, as the planted counterUsedUp': `
    counterMissing counterWaits`,
  'Another kind in `largest`, as the planted memoryOfLocks': `
    memoryOfSequences memoryOfCounters memoryOfCodes memoryOfSemaphores memoryOfSessions memoryOfNumbers
    memoryOfRecords`,
  'From `site.check`, as the planted siteNumbersNext': `
    siteLeaseLate siteLeaseEnded siteLeaseEndedThere siteLoansOutlast siteNamedTooMany siteNumbersTwice
    siteNumbersOutside siteNumbersWereOutside siteNumbersAgain siteRangeNotFetched`,
  'The same rows as the planted locksStuck, sessionsExpired and clientCertificateEnds': `
    clientCertificateEnded manyLocksStuck clientsCutOff`,
  'It takes 80,000 sessions or numbers': `
    sessionsNearLimit numbersNearLimit`,
  'It takes 8,000 sessions or leases of one credential': `
    clientSessionsNearLimit clientLeasesNearLimit`,
  'The disks of the members went back in time': `
    setBackLess setBackAhead setBackWithoutCounters copyUsed`,
  'About the contract, which all tenants share': `
    license licenseEnds licenseEnded licenseEmergency licenseGap licenseRestricted licenseNotValidated
    licenseMissing validationFails vendorRefuses vendorKeyUnknown noUnits productNearlyFull homologationFull
    productFull productOver productDropped seatsEnding licenseUnknown everybodyRefused`,
  'About the members, their machines and their configuration': `
    noLeader votes votesNone votesInvited votesSingle members memberSilent complaint connections roundTrips
    lineCut placeCutOff unreached pathBroken addresses configuredAlone configuredOther configuredStranger
    address addressTwice addressNowhere hardlocks oneHardlock noHardlock drained versions versionsDiffer
    settings settingDiffers clocks clockAhead clockBehind clockTooFast clockTooSlow certificates
    certificateEnds certificateEnded certificateNotRenewed authorityEnds foreignFiles disks diskInMemory
    diskLow diskFull filesFull syncTimes diskSlow descriptors descriptorsFew descriptorsFull backup backupOld
    backupSent backupNotSent backupSentOld backupCommandMissing backupCommandFailed backupCommandSlow
    neverBackedUp memberBeforeRestore backupsWithData recoveryFileOutdated upgradeSame upgradeFrom
    upgradeStopAll upgradeLibraries upgradeEncoding upgradeUnread
    upgradeOutdated upgradeLevel upgradeReversible upgradeOrder stopFine stopNoLeader stopAlone stopNoMajority
    stopDiskHangs stopLastResort disksHang places placeUnknown placeHasMajority placeHasHardlocks
    placeBridgesCut stopLineCut stopNoSuccessor clusterSlow nobodyAnswers noMajority othersMayServe outageOver
    clusterRestarted electionsRepeated startsRepeated machineRetired memberNotJoined lagging
    configuredPart addressNotAnnounced addressTrouble http directory directoryUnreachable directoryCertificate
    directoryCertificateName directoryCaFile directoryPasswordFile directoryBindRefused directoryBaseMissing
    directoryNoPeople directoryGroupMissing directoryFailed directoryNoLocalAdmin httpSilent
    tpmsNotListed tpmsNotListedTomorrow
    noHardlockTomorrow hardlockOld cannotLead alarms historySent historyUndelivered historyUnreachable
    historyDropped historyRestored alarmFailed watcherFailed alarmSettings alarmJobIdle alarmsNone served
    servedHttp serviceAnswers servedItself serviceUnconfirmed alarmsDiffer serviceUnknown serviceInterrupted
    notServed notServedFrom balancerSilent balancerSkips balancerAsksNobody balancerNotCertified
    addressNotCertified probeFailed memberAdminRevoked memberSlow memberDiskFull membersUnknown
    nothingExamined diskUnknown containerUnsupervised containerRenewalIdle containerAlarmIdle timerIdle
    unitDisabled hardlockAway heapTight findingsUnknown`,
}

export const notPlanted: readonly string[] = Object.values(byReason).flatMap((codes) =>
  codes.trim().split(/\s+/),
)
