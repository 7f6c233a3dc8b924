// The places where others could find a secret: the link, the arguments of processes, and the journal.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { endWithTests } from '../support/end-with-tests.ts'
import { until } from '../support/until.ts'
import { BRIDGE, type Container } from './containers.ts'

/** Captures all packets on the bridge. The returned function ends that, and resolves with their bytes. */
export async function captureBridge(): Promise<() => Promise<Buffer>> {
  const tcpdump = endWithTests(
    spawn('tcpdump', ['-i', BRIDGE.name, '-n', '--immediate-mode', '-B', '262144', '-w', '-']),
  )
  const chunks: Buffer[] = []
  let report = ''
  tcpdump.stdout.on('data', (chunk) => chunks.push(chunk))
  tcpdump.stderr.on('data', (chunk) => (report += chunk))
  await until('tcpdump', async () => report.includes('listening on') || Promise.reject(new Error(report)))
  return async () => {
    tcpdump.kill('SIGINT')
    await once(tcpdump, 'close')
    if (!/^0 packets dropped by kernel/m.test(report)) throw new Error(`The capture is incomplete.\n${report}`)
    return Buffer.concat(chunks)
  }
}

/** Collects the command lines of all processes, ten times a second. */
export function watchArguments(machines: Container[]): Set<string> {
  const seen = new Set<string>()
  setInterval(() => machines.flatMap((one) => one.commandLines()).forEach((line) => seen.add(line)), 100).unref()
  return seen
}

/** With all fields, such as the command line of each sender. */
export function journalOf(machine: Container): Promise<string> {
  return machine.sh('journalctl --output=export')
}

/** The names of the texts that occur. */
export function foundIn(place: Buffer | string, texts: Record<string, string>): string[] {
  return Object.keys(texts).filter((name) => place.includes(texts[name]!))
}
