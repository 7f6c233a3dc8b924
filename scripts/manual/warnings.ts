import type { WarningKind } from '../../src/shared/results/ending.ts'

const WARNINGS: Record<WarningKind, [cause: string, advice: string]> = {
  task: [
    'A threshold, a monitor or a part of an imported file was left out, [a part of the load missed its environment](environments.md#where-the-load-goes), or the run went on after a failed step of the setup or teardown.',
    '`--explain` shows what is known before the run, without sending anything.',
  ],
  errors: [
    'More than 5 % of the iterations failed, and no threshold has judged these failures.',
    '[Find out why](../guide/troubleshooting.md#requests-fail), and add `errors < 1%`.',
  ],
  paused: [
    'A generator was [paused](results.md#pauses-of-the-generator).',
    'Keep the machine awake, or let a [worker](../guide/several-machines.md) send the load.',
  ],
  'cut-short': [
    'The end of the load cancelled more than 5 % of the iterations. Or `cutOff` or a [rate limit](flow.md#limit-the-rate) ended more than half of them before their last step.',
    'Let the run last several times as long as an iteration, and check that its loops end. In a script, raise `gracefulStop`.',
  ],
  'rate-limit': [
    'The load outlasted the stages of a [rate limit](flow.md#limit-the-rate).',
    'Make the stages as long as the load.',
  ],
  'load-raised': [
    'Iterations of a script failed before their `sleep()`, so their users sent more load than planned.',
    'Mend the exception, or set `minIterationDuration`.',
  ],
  'users-idle': [
    'The iterations or unique rows were used up before all users had started, or on one machine long before the others. Or a machine started late.',
    'Add rows, shorten the ramp, or use `iterationsPerUser` or a `duration`. After a late start, add a `warmup`.',
  ],
  'users-added': [
    'A rate needed more users than `preAllocatedVUs`, for which k6 would have dropped iterations.',
    'Raise `preAllocatedVUs`.',
  ],
  'users-held-back': [
    'Virtual users waited for the `--max-rate` of a machine.',
    'Raise [that limit](limits.md#limits-of-each-node), or add a worker.',
  ],
  'pacing-missed': [
    'Iterations took longer than their [pacing](flow.md#pacing).',
    'The load was lower than planned. Use more users with a longer pacing, or shorter pauses.',
  ],
  'cleanup-missed': [
    '[Cleanup steps](steps.md#clean-up) failed or could not run, or a request that creates a record got no response, or one without its id.',
    'Look for records of the run on the target. The errors of the step show why it failed.',
  ],
  queue: [
    'Users found a [queue](flow.md#pass-values-between-users) empty, or it was full.',
    'Balance the users who put and take. The table of queues has the counts.',
  ],
  'users-late': [
    'Users reached a [`pauseUntil`](flow.md#act-at-the-same-moment) after its moment.',
    'Choose a later moment or a longer `every`, so that the ramp, the login and the steps before it are over.',
  ],
  'only-redirects': [
    'All responses were redirects, and no check names their status.',
    'Use the final URL, or [follow redirects](connections.md#redirects). A redirect to the login page means that the login is missing.',
  ],
  'rate-not-reached': [
    'The target or a limit held the load back.',
    'If the warning names a [limit](limits.md#load) or a [rate limit](flow.md#limit-the-rate), raise it. Otherwise [find the cause](../guide/capacity-and-cause.md#find-the-cause) in the target.',
  ],
  'threshold-not-measured': [
    'A threshold of a script passed without any value, as in k6.',
    'Check the spelling of its metric and tags.',
  ],
  'names-grouped': [
    'A script used more than 1,000 names for its requests, groups or checks, or the code of a step more than 100 for its tests. Or code made too many names for [metrics](metrics.md), or gave one name two types.',
    'Give requests of one kind the same tag `name`, and keep changing values out of the names of tests and metrics.',
  ],
  'nothing-sent': [
    'A script sent no request, code skipped every step, or the run ended before anything was measured.',
    '`stampede try` shows what one iteration does.',
  ],
  'no-response': [
    'A script with thresholds, or one scenario, got no response, or each of its iterations failed before its first request.',
    'Correct the error that the warning names, or [check the address](../guide/troubleshooting.md#requests-fail).',
  ],
  'connections-lost': [
    '[Held connections](held-connections.md) were lost or silent for longer than `maxSilence`, none was open in the measured time, or users closed theirs to move to another node.',
    'The errors name the reasons. To fail such a run, add `stream.lost < 1`. It does not count losses in the warm-up, so add a minimum for `stream.open` too.',
  ],
  'empty-streams': [
    'No streamed response contained anything, or no message arrived on connections with `hold`.',
    'Check the kind of [`stream`](protocols.md#streamed-responses), and set `expect`.',
  ],
  'refresh-refused': [
    'More than a quarter of the refreshes were refused, so the target got more logins than it would from real users.',
    'Let the [refresh](steps.md#refresh-tokens) extract the new refresh token too.',
  ],
  retried: [
    'Steps with [`retry`](steps.md#retry) were refused (`requests.refusals`), and sent again unless the run ended first. Users waited longer than the response times show.',
    'To limit the refusals, add a threshold such as `requests{status:429} < 1%`.',
  ],
  'extra-replies': [
    'More WebSocket messages matched `expect` than were waited for (`requests.extraReplies`), so broadcasts may have counted as replies. Or no step took them (`requests.unreadMessages`).',
    '[Send a unique value and expect it](websocket-steps.md#replies-and-broadcasts), or [take every message](websocket-steps.md#waiting-for-messages).',
  ],
  'slow-part': [
    'A transaction or scenario misses a time that the whole run meets, and has no time threshold of its own. Or the steps of the login take longer together than a transaction may.',
    'Give it a [threshold](checks.md#thresholds), or use `each transaction: p95 < 1s`.',
  ],
  'failed-steps': [
    'Steps failed that the error rate does not count: those with `onFailure: continue`, `once: leave` or `once: teardown`. After the last two, sessions or test data may be left.',
    '`stampede try` shows the response. To judge a step with `continue`, add a threshold such as `login: errors < 1%`.',
  ],
  interrupted: [
    'Something [took load from the run or ended it](cluster.md#how-a-run-is-cut-short), but little was lost, or the verdict names an earlier cause.',
    'The warning names the cause and its time. It also names a node that was lost at the very end, whose last results are missing.',
  ],
  stopped: [
    'A run with thresholds, or one scenario, was stopped early: by its user, or by `abortOnFail`.',
    'The verdict covers only the time until then. Repeat the whole run before you rely on it.',
  ],
  'teardown-missing': [
    'The teardown is still running, or the process that started the run ended before it.',
    'If it has ended, remove the test data yourself.',
  ],
  'earlier-failure': [
    'The run had not passed before its `teardown()` failed, or before it was [interrupted](cluster.md#how-a-run-is-cut-short). The headline names the later cause, and the warning the earlier one.',
    'Mend both, and repeat the run.',
  ],
  monitor: [
    'A [monitor](monitors.md) was down, slow, too large or not allowed, or had no known series; once per monitor.',
    '*Test* on the tab *Monitors* of the editor shows what an address returns.',
  ],
  'request-log': [
    'The [request log](request-log.md#on-a-cluster) of a run on a cluster lacks lines; once per file and cause.',
    'Raise `--request-log-limit`, log less with `--request-log-failed`, or start the run on a machine near Redis.',
  ],
  baseline: [
    '`--baseline last --fail-on worse` found no earlier run, or the [baseline](comparisons.md#fail-a-run-that-is-worse) has failed or was not trustworthy.',
    'A run that is no worse than such a baseline can still be bad, so renew it.',
  ],
}

/** A section for each kind, to which the terminal and the screens link. */
export function warningsPage(): string[] {
  return [
    '# Warnings',
    'A warning makes the headline amber: *Passed with warnings* or *Finished with warnings*. It changes neither the exit ' +
      'code nor `verdict`. To accept only runs without warnings, check that `ending.outcome` is `passed`. Advice from ' +
      'before the run, such as an option without effect, is in `ending.remarks` and leaves the headline as it is.',
    ...Object.entries(WARNINGS)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([kind, sentences]) => [`## ${kind}`, sentences.join(' ')]),
  ]
}
