/** Bounds of this package. Sizes in bytes, times in ms. */
export const limits = {
  /** A challenge: random, and this long whatever the device would take. */
  challengeSize: 32,
  /** Of both secrets, in every kind of device: what a slot of a YubiKey holds. */
  secretSize: 20,
  /** A device that takes longer for one answer has failed. A slow one takes 300 ms. */
  challengeMsMax: 3_000,
  /** A look whether the device is there. */
  presenceMsMax: 1_000,
  /** Opening: enumeration, identity, and the check of how it was programmed. */
  openMsMax: 10_000,
  /** Between two looks at a device that works on something. */
  pollMs: 5,
  /** Looks at a key that accepts no part of a request, and at one that works on an answer. */
  partLooksMax: 200,
  answerLooksMax: 600,
  /** Answers of a TPM, all of which this package asks for are far smaller. */
  tpmResponseSizeMax: 4_096,
  /** Keys that a TPM may have loaded; most have room for three. */
  tpmKeysMax: 64,
  /** A TPM that is busy with itself is asked again this often, with growing pauses. */
  tpmRetriesMax: 20,
  /** An owner password: the largest digest of a TPM. */
  tpmPasswordSizeMax: 64,
  /** A dongle that another program disturbed is asked again, after a random pause of up to so long. */
  disturbedTriesMax: 3,
  disturbedPauseMs: 40,
  /** Devices listed at a time. */
  devicesMax: 64,
  /** A token file or blob. */
  fileSizeMax: 64 * 1024,
  /** Escrows that a voter may ask for: no ledger keeps more. */
  escrowsMax: 4,
  /** Signatures of one proof, and challenges of one demand. */
  answersMax: 16,
  /** A proof or demand on the wire. */
  proofSizeMax: 8 * 1024,
} as const
