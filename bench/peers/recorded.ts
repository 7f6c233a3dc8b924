/**
 * Recorded CPU time per request of other tools, used as a multiple of wrk's for tools that are not installed, and
 * marked as recorded in the table. Measured once on an idle machine: 2 vCPU AMD EPYC (Zen 4, KVM, kernel 6.18), Debian
 * 12, November 2026, with the same method (100-byte response, 50 keep-alive connections, nginx on the other core),
 * medians of 3 to 6 runs of 3 s.
 */
const WRK_US = 9.4

const MICROSECONDS: Record<string, number> = {
  ab: 9.5,
  'h2load --h1': 10.6,
  bombardier: 11.3,
  autocannon: 23.3,
  hey: 30.3,
  'go-stress-testing': 35.5,
  vegeta: 45.9,
  siege: 76.6,
  k6: 98.8,
  locust: 163,
  artillery: 1071,
}

/** CPU time per request, divided by that of wrk. Throws for a tool without a record. */
export function recordedTimesWrk(peer: string): number {
  const us = MICROSECONDS[peer]
  if (us === undefined) throw new Error(`no record of ${peer}`)
  return us / WRK_US
}
