import type { Summary } from '../src/shared/results/summary.ts'
import { inRepository, type Bench, type Build } from './bench-context.ts'
import { cliOf } from './builds.ts'
import { measure, type Measured, type Probe } from './measure.ts'
import { roundCount } from './options.ts'
import { interleave, type Rounds, type RoundsPlan } from './rounds.ts'
import { trusting } from './targets/certificates.ts'

export const CLI = cliOf(inRepository())

/**
 * Exit codes of a successful run. 98 means that the result is not trustworthy, as on a busy machine; the caller decides
 * what to do.
 */
const GOOD_ENDS = [0, 98]

export function ourCommand(
  bench: Bench,
  url: string,
  flags: readonly string[],
  { command, dataFolder }: Build = bench.builds[0],
): string[] {
  return trusting(bench.nginx.root, [...command, 'run', url, ...flags, '--json', '-Q', '--data-dir', dataFolder])
}

export interface OurRun<P> extends Measured<P> {
  summary: Summary
}

/**
 * Executes a run of `seconds`.
 * @param load flags of the load, without its duration.
 * @param servers processes of the target.
 */
export function runOurs<P>(
  bench: Bench,
  url: string,
  load: readonly string[],
  seconds: number,
  servers: readonly number[],
  probe: Probe<P>,
): Promise<OurRun<P>> {
  return runProgram(bench, { url, flags: [...load, '-d', `${seconds}s`], seconds }, servers, probe)
}

/** Executes a run with any flags, and kills it if it takes 30 s longer than `seconds`. */
export async function runProgram<P>(
  bench: Bench,
  { build, url, flags, seconds }: { build?: Build; url: string; flags: readonly string[]; seconds: number },
  servers: readonly number[],
  probe: Probe<P>,
): Promise<OurRun<P>> {
  const measured = await measure({
    argv: ourCommand(bench, url, flags, build),
    core: bench.cores.client,
    servers,
    limitSeconds: seconds + 30,
    probe,
  })
  if (!GOOD_ENDS.includes(measured.code))
    throw new Error(`our run ended with ${measured.code}: ${measured.stderr.slice(-400)}`)
  const summary = JSON.parse(measured.stdout) as Summary
  if (summary.imbalance !== null) throw new Error(`our counts do not add up: ${summary.imbalance}`)
  return { ...measured, summary }
}

/** Executes the same run several times against nginx, by default in three quiet rounds. */
export function roundsOfOurs<P>(
  bench: Bench,
  load: readonly string[],
  seconds: number,
  probe: Probe<P>,
  plan: Partial<RoundsPlan> = {},
): Promise<Rounds<OurRun<P>>> {
  const { nginx, options, say } = bench
  const run = (): Promise<OurRun<P>> => runOurs(bench, `${nginx.url}/`, load, seconds, nginx.pids, probe)
  return interleave([run], { rounds: roundCount(options, 3), say, ...plan })
}
