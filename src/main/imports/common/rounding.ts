/** Rounds a rate to four decimals, which are enough for the exact number of iterations in an hour. */
export function rounded(rate: number): number {
  return Number(rate.toFixed(4))
}
