import { EXIT, EXIT_OF_CAUSE } from '../../src/main/cli/output/exit-codes.ts'
import { runText } from '../../src/shared/locales/run.ts'
import { CAUSES, OUTCOMES, type Cause } from '../../src/shared/results/ending.ts'
import { code, table } from './markdown.ts'

const EXIT_MEANINGS: Record<keyof typeof EXIT, string> = {
  passed: 'passed, or no thresholds were set; also with [warnings](warnings.md)',
  internal: 'internal error',
  badInput: 'invalid input; nothing was sent. `compare --fail-on worse`: the runs could not be compared',
  couldNotStart:
    'could not start, for example because Redis or the workers were not ready; or code was in an endless loop',
  noResponse: 'no request got a response, or each iteration failed before its first request',
  outputFailed: 'the run passed, but a file of `-o`, `--request-log` or `--summary-export` could not be written',
  worseThanBaseline:
    '`run --fail-on worse`: the run passed, but is worse than the baseline, or could not be compared with it',
  notTrustworthy:
    'the result is [not trustworthy](results.md#when-a-result-is-not-trustworthy), or the run was aborted. `capacity`, `sweep`: the test reached a limit before the target did',
  thresholdFailed:
    'a threshold failed, or the run was stopped because too many requests failed. `capacity`: no load meets the thresholds. `sweep`: its lowest load does not. `compare --fail-on worse`: a run is worse. `try`: an iteration failed',
  setupTimeout: '`setup()` of a script took too long',
  teardownTimeout: '`teardown()` took too long',
  scriptFailed: 'a script threw an error outside of an iteration',
  scriptAborted: 'a script called `exec.test.abort()`',
  scriptMarkedFailed: 'a script called `exec.test.fail()`',
  terminalClosed: 'stopped by SIGHUP (a closed terminal); the summary was printed',
  interrupted: 'the same after Ctrl-C',
  terminated: 'the same after SIGTERM',
}

const CAUSE_MEANINGS: Record<Cause, string> = {
  'thresholds-met': 'all thresholds are met',
  'no-thresholds': 'the task has no thresholds',
  'threshold-failed': 'a threshold is not met',
  'threshold-stopped-run': 'a threshold stopped the run (`abortOnFail`), and was met again at the end',
  'error-limit': 'too many errors stopped the run (`--stop-at-errors`)',
  'fell-behind':
    'a level of a capacity search has missed no threshold, but the target [fell behind](capacity.md#falling-behind), or left users without a connection',
  'worse-than-baseline':
    'see [`--fail-on worse`](comparisons.md#fail-a-run-that-is-worse). `verdict` stays that of the thresholds',
  'no-response':
    'no request got a response, or each iteration failed before its first request. Code that has no request to send ends so only by exceptions, not by failed tests',
  'script-no-response': 'the same for a script without thresholds, with the exit code of k6',
  'script-marked-failed': 'the script called `exec.test.fail()`',
  'script-aborted': 'the script called `exec.test.abort()`',
  'teardown-error': '`teardown()` threw an error',
  'teardown-timeout': '`teardown()` took too long',
  'teardown-could-not-run': 'the process for `teardown()` failed',
  'not-compared':
    '`--fail-on worse` could judge too little, or the load turned out to differ from that of the baseline',
  'counts-differ': 'the counts do not add up',
  'load-differs': 'load was lost, more was sent than planned, or another machine lowered it',
  'generator-cpu': 'the generator ran out of CPU',
  'generator-late': 'the generator did not send in time, or its delay may have decided a threshold',
  'delayed-figures': 'without thresholds: the response times include delay of the generator',
  aborted:
    'the process died, its console or app was shut down, all nodes left or stopped responding, the join code was replaced, or the command [lost its cluster](cluster.md#how-a-run-is-cut-short)',
  'stopped-by-other':
    '[another machine](cluster.md#how-a-run-is-cut-short) than the one that started the run stopped it',
  'endless-code': 'code did not return for 30 seconds',
  'not-stored': 'only in the history: [the disk](results.md#a-damaged-store-or-a-full-disk) did not take the result',
  'could-not-run': 'no node could execute the run',
  'script-error-at-start': 'the init code of a virtual user threw an error',
  'script-aborted-at-start': 'it called `exec.test.abort()`',
}

export function endingsPage(): string[] {
  return [
    '# Endings and exit codes',
    'The ending is stored with the run, so the terminal, reports, JUnit and the history agree with the exit code. ' +
      `In JSON it is \`ending\`, with \`cause\`, \`warnings\` and an \`outcome\`: ${OUTCOMES.map(code).join(', ')}.`,
    '## Exit codes',
    table(
      ['code', 'meaning'],
      (Object.keys(EXIT) as (keyof typeof EXIT)[]).map((name) => [String(EXIT[name]), EXIT_MEANINGS[name]]),
    ),
    '## Causes',
    table(
      ['cause', 'headline', 'exit code', 'meaning'],
      (Object.keys(CAUSES) as Cause[]).map((cause) => [
        code(cause),
        runText[`outcome.${CAUSES[cause]}`].en,
        String(EXIT_OF_CAUSE[cause]),
        CAUSE_MEANINGS[cause],
      ]),
    ),
    'If the teardown or the baseline has decided, `ending.causeOfLoad` says how the load itself ended. ' +
      'A signal, or an output file that cannot be written, changes only the exit code.',
  ]
}
