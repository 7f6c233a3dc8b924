import { AppError, blamesInput } from '../../../shared/errors.ts'
import type { Cause } from '../../../shared/results/ending.ts'
import { type EndedRun } from '../../../shared/results/outcome.ts'

/** Users' shell scripts rely on these exit codes, so a code must not change once it is released. */
export const EXIT = {
  passed: 0,
  internal: 1,
  badInput: 2,
  couldNotStart: 3,
  noResponse: 4,
  outputFailed: 5,
  worseThanBaseline: 97,
  notTrustworthy: 98,
  thresholdFailed: 99,
  // The next five are k6's: setup() timeout, teardown() timeout, script error, exec.test.abort(), exec.test.fail().
  setupTimeout: 100,
  teardownTimeout: 101,
  scriptFailed: 107,
  scriptAborted: 108,
  scriptMarkedFailed: 110,
  terminalClosed: 129,
  interrupted: 130,
  terminated: 143,
} as const

export const EXIT_OF_CAUSE: Record<Cause, number> = {
  'thresholds-met': EXIT.passed,
  'no-thresholds': EXIT.passed,
  'threshold-failed': EXIT.thresholdFailed,
  'threshold-stopped-run': EXIT.thresholdFailed,
  'error-limit': EXIT.thresholdFailed,
  'fell-behind': EXIT.thresholdFailed,
  'no-response': EXIT.noResponse,
  // As in k6, where only thresholds and the script itself can fail a run.
  'script-no-response': EXIT.passed,
  'script-marked-failed': EXIT.scriptMarkedFailed,
  'script-aborted': EXIT.scriptAborted,
  'teardown-error': EXIT.scriptFailed,
  'teardown-timeout': EXIT.teardownTimeout,
  'teardown-could-not-run': EXIT.couldNotStart,
  'worse-than-baseline': EXIT.worseThanBaseline,
  'not-compared': EXIT.worseThanBaseline,
  'counts-differ': EXIT.notTrustworthy,
  'load-differs': EXIT.notTrustworthy,
  'generator-cpu': EXIT.notTrustworthy,
  'generator-late': EXIT.notTrustworthy,
  'delayed-figures': EXIT.notTrustworthy,
  aborted: EXIT.notTrustworthy,
  'not-stored': EXIT.notTrustworthy,
  'stopped-by-other': EXIT.notTrustworthy,
  'endless-code': EXIT.couldNotStart,
  'could-not-run': EXIT.couldNotStart,
  'script-error-at-start': EXIT.scriptFailed,
  'script-aborted-at-start': EXIT.scriptAborted,
}

/** The exit code of a run that has ended. @param signal the signal that ended it, if any. */
export function exitCodeOf(run: EndedRun, signal: NodeJS.Signals | null): number {
  return signal === null ? EXIT_OF_CAUSE[run.ending.cause] : exitCodeOfSignal(signal)
}

export function exitCodeOfSignal(signal: NodeJS.Signals | null): number {
  return signal === 'SIGTERM' ? EXIT.terminated : signal === 'SIGHUP' ? EXIT.terminalClosed : EXIT.interrupted
}

/** The exit code of an error. */
export function exitCodeOfError(error: unknown): number {
  if (!(error instanceof AppError)) return EXIT.internal
  const { code } = error
  if (blamesInput(code)) return EXIT.badInput
  switch (code) {
    case 'unauthorized':
    case 'target-not-allowed':
    case 'cannot-start':
    case 'store-unavailable':
      return EXIT.couldNotStart
    case 'script-failed':
      return EXIT.scriptFailed
    case 'script-aborted':
      return EXIT.scriptAborted
    case 'setup-timeout':
      return EXIT.setupTimeout
    case 'teardown-timeout':
      return EXIT.teardownTimeout
    case 'fenced':
    case 'internal':
      return EXIT.internal
  }
}
