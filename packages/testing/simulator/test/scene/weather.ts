/** Nothing is lost, doubled or refused: what goes wrong is up to the test. */
export function fairWeather(latencyMs: readonly [number, number]) {
  return {
    latencyMs,
    spikeMs: 0,
    spikeChance: 0,
    splitChance: 0,
    refuseChance: 0,
    frames: { lose: 0, double: 0, delay: 0, delayMs: 0 },
  }
}
