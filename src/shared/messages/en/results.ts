import { messagesOf } from '../message.ts'
import { common } from './common.ts'

/** Messages about results: the verdict, the search for capacity, comparisons, monitors and stored files. */
export const results = {
  'verdict.starting': 'Starting.',
  'verdict.sending-files': 'Sending files to the workers: {sent} of {all}.',
  'verdict.creating-users': 'Creating virtual users: {created} of {wanted}.',
  'verdict.warming-up': 'Warming up until {until}; this time is not included in the result.',
  'verdict.could-not-run': 'The run could not be executed: {reason}',
  'verdict.passed': 'All {n} thresholds are met.',
  'verdict.passed.one': 'The threshold {expression} is met.',
  'figure.bothErrors': '{iterations} of iterations and {requests} of requests',
  'figure.inWindow': '{value} from {from} to {to}',
  'verdict.failed': '{name} was {value}, the threshold is {expression}.',
  'verdict.failed.others': '{name} was {value}, the threshold is {expression}; also failed: {others}.',
  'verdict.failed.unmeasured': 'Nothing was measured for the threshold {expression}.',
  'verdict.failed.incomplete':
    'No iteration was completed, so nothing was measured for the threshold {expression}. Run the test for longer.',
  'verdict.done': 'Finished: p99 {p99}, {errors} errors. No thresholds were set.',
  'verdict.done.steps': 'Finished: p99 {p99}; {errors} failed. No thresholds were set.',
  'verdict.aborted': 'Stopped at {at}: p99 {p99}, {errors} errors. No thresholds were set.',
  'verdict.aborted.steps': 'Stopped at {at}: p99 {p99}; {errors} failed. No thresholds were set.',
  'verdict.threshold-stop':
    'Stopped at {at} because the threshold {expression} failed and abortOnFail is set. It was met again only with the last responses.',
  'verdict.error-limit':
    'Stopped at {at}: {errors} of the requests in the last five seconds failed, more than the limit of {limit}.',
  'verdict.error-limit.steps':
    'Stopped at {at}: {errors} of the iterations in the last five seconds failed, more than the limit of {limit}.',
  'verdict.script-ended': 'The script ended the run: {reason}',
  'verdict.script-failed': 'The script marked the run as failed: {reason}',
  'verdict.only-warmup': 'The run ended during its warm-up, so nothing was measured.',
  'verdict.only-warmup.idle':
    'No iteration began or sent a request after the warm-up, so nothing was measured. Run the test for longer than its users pause.',
  'verdict.only-warmup.rows':
    'The warm-up used all rows of {data}, so nothing was measured. Add rows, or shorten the warm-up.',
  'verdict.remark': '{sentence} {remark}',
  'remark.unmeasured': 'Nothing was measured for {n} thresholds, such as {expression}.',
  'remark.unmeasured.one': 'Nothing was measured for the threshold {expression}.',
  'remark.continued':
    'Failed steps with onFailure: continue ({n}) do not count as errors. To fail the run, add the threshold “{threshold}” to their task or scenario.',
  'warning.connections-lost': '{n} of {all} held connections were lost.',
  'warning.connections-lost.reason': '{n} of {all} held connections were lost, most often with "{message}".',
  'warning.lost-in-warmup': '{n} held connections were lost in the warm-up, and at most {open} were open after it.',
  'warning.lost-in-warmup.all': '{n} held connections were lost in the warm-up, and none was open after it.',
  'warning.none-open': 'The task has hold, but no connection was held in the measured time.',
  'warning.users-moved':
    '{n} users moved to another node. They closed their connections for that, so the target had fewer for a while.',
  'warning.no-messages.watched': 'No message arrived on any held connection.',
  'warning.no-messages.step.watched': 'No message arrived on the connections of {name}.',
  'warning.no-messages': 'No message arrived on any held connection. To count this as an error, set maxSilence.',
  'warning.no-messages.step':
    'No message arrived on the connections of {name}. To count this as an error, set maxSilence.',
  'remark.endless': 'Responses began, but did not end. If they are endless streams, set stream: sse and hold: end.',
  'remark.empty.sse': 'No response contained an event. To count this as an error, set expect to "events 1".',
  'remark.empty.chunks': 'No response contained a chunk. To count this as an error, set expect to "chunks 1".',
  'remark.empty.grpc': 'No response contained a message. To count this as an error, add the check "size > 0b".',
  'verdict.nothing-sent': 'Nothing was sent.',
  'verdict.not-started': 'Nothing was sent. {reason}',
  'verdict.no-response': 'None of the {n} requests got a response: {message}. Is the server running?',
  'verdict.no-response.reason': 'None of the {n} requests got a usable response: {message}.',
  'verdict.no-response.silent': 'None of the {n} requests got a response.',
  'verdict.no-response.waiting':
    'No request was sent, because the load ended while all iterations waited for their first one.',
  'verdict.no-response.rate-limit': 'No request was sent, because nobody got a turn at the rate limit {name}.',
  'verdict.no-response.unsent': 'No request was sent, because iterations failed before their first one: {message}.',
  'verdict.no-response.script': 'The script got no response: {message}. Is the server running?',
  'verdict.no-response.script.reason': 'The script got no usable response: {message}.',
  'verdict.no-response.script.silent': 'The run ended before the script got a response.',
  'verdict.imbalance': 'Not trustworthy: the counts do not add up: {what}.',
  'verdict.overload': 'Not trustworthy: {n} more iterations were sent than planned.',
  'verdict.missing-users':
    'Not trustworthy: the virtual users did not run for {part} of their time. A node was paused or had no contact with the cluster.',
  'verdict.missing-users.limit':
    'Not trustworthy: the virtual users did not run for {part} of their time, because a node allows only {most} of them. Raise its --node-max-in-flight.',
  'verdict.missing-users.nodes':
    'Not trustworthy: {part} of the time of the virtual users is missing, because {nodes} stopped responding.',
  'verdict.lost': 'Not trustworthy: {part} of the load, {n} iterations, is missing.',
  'verdict.lost.nodes':
    'Not trustworthy: {part} of the load, {n} iterations, is missing, because {nodes} stopped responding.',
  'verdict.lost.users': 'Not trustworthy: the connections of {n} users broke off, because {nodes} stopped responding.',
  'live.lost.users':
    'Not trustworthy so far: the connections of {n} users broke off, because {nodes} stopped responding.',
  'verdict.lost.full':
    'Not trustworthy: the results of {part} of the load are missing, because Redis was full. Raise its maxmemory.',
  'live.lost.full':
    'Not trustworthy so far: the results of {part} of the load are missing, because Redis was full. Raise its maxmemory.',
  'verdict.lost.part': 'Not trustworthy: {part} of the load is missing.',
  'live.lost.part': 'Not trustworthy so far: {part} of the load is missing.',
  'verdict.died.full': 'The results after {at} are missing, because Redis was full. Raise its maxmemory.',
  'verdict.lost.caps':
    'Not trustworthy: {part} of the load, {n} iterations, was never sent, because the nodes reached their maximum rate or another limit.',
  'pause.one': '{node} was paused for {time} at {at}',
  'pause.several': '{node} had {n} pauses of {time} in total, the first at {at}',
  'verdict.paused': 'Not trustworthy: {pause}, and {part} of the load was not sent.',
  'verdict.paused.threshold':
    'Not trustworthy: {pause}, which may have changed the result of {expression}; the measured value was {value}.',
  'warning.paused':
    '{pause} (sleep, a frozen VM or a stopped process). The missed load was not sent afterwards, and requests in flight were timed without the pause.',
  'verdict.generator.cpu':
    'Not trustworthy: {node} ran out of CPU for {seconds} s of {total} s; the generator was the limit, not the target.',
  'verdict.generator.loop-lag':
    'Not trustworthy: the event loop of {node} was late for {seconds} s of {total} s; times include the generator’s own delay.',
  'verdict.generator.schedule-lag':
    'Not trustworthy: {node} sent late for {seconds} s of {total} s; the generator could not keep the rate.',
  'verdict.generator.ports':
    'Not trustworthy: {node} ran out of local ports for {seconds} s of {total} s. Widen its range of local ports, or add a worker.',
  'verdict.generator.sockets':
    'Not trustworthy: {node} ran out of open files for {seconds} s of {total} s. Raise its limit of open files (ulimit -n), or add a worker.',
  'verdict.generator.others':
    'Not trustworthy: other programs used the CPU of {node} for {seconds} s of {total} s, so the load was not sent in time. End them, or send from another machine.',
  'verdict.unsent':
    'Not trustworthy: at least {part} of the load was sent too late or not at all; the generator could not keep the rate.',
  'verdict.doubt':
    'Not trustworthy: delays of the load generator may have changed the result of {expression}; the measured value was {value}.',
  'verdict.doubt.others':
    'Not trustworthy: delays of the load generator may have changed the result of {expression}; the measured value was {value}. Other programs used the CPU of {node}: end them, or send from another machine.',
  'verdict.doubt.figure':
    'Not trustworthy: {name} was {value}, of which up to {delay} may be the generator’s own delay.',
  'verdict.doubt.figure.others':
    'Not trustworthy: {name} was {value}, of which up to {delay} may be the generator’s own delay. Other programs used the CPU of {node}: end them, or send from another machine.',
  'verdict.code':
    '{sentence} Code kept the generator busy, most of all that of the step "{step}". Make it cheaper, or add threads or workers.',
  'verdict.scenario': '{name}: {sentence}',
  'verdict.died': 'The run was aborted at {at}, because its process died or its nodes stopped responding.',
  'verdict.teardown': '{reason}',
  'verdict.worse': 'The run is worse than the baseline: {figures}.',
  'warning.names-grouped':
    'The script used too many different names, so further results are added up as {names}. Give similar requests the same name tag, and keep changing values out of the names of groups and checks.',
  'warning.tests-grouped':
    'The code used too many different names for tests, so further ones are added up as {names}. Keep changing values out of these names.',
  'warning.long-login':
    'Each step of the login meets “{expression}”, but together they took {value} per user. The slowest is {name}.',
  'warning.slow-part':
    '{expression} is met overall, but {name} misses it with {value}. To fail such a run, add the threshold “{threshold}”.',
  'warning.slow-parts':
    '{expression} is met overall, but {name} ({value}) and {n} more miss it. To fail such a run, add the threshold “{threshold}”.',
  'warning.abortOnFail': 'The run was stopped at {at}, because {expression} had failed and abortOnFail is set.',
  'warning.stopped': 'The run was stopped at {at}, before its planned end.',
  'warning.errors': 'The error rate was {errors}. To fail such a run, add a threshold such as errors<1%.',
  'warning.cancelled':
    '{n} of {started} iterations were still in progress at the end, and were cancelled. Their unanswered requests count neither as errors nor in the response times.',
  'warning.redirects':
    'All responses were redirects ({statuses}), so the pages behind them were not measured. Check the login, follow the redirects, or add a check for this status.',
  'warning.script-sent-nothing': 'The script sent no request. Its log may show why.',
  'warning.code-sent-nothing': 'No request was sent, because code skipped the steps or failed before them.',
  'warning.teardown-missing':
    'The teardown has not been completed. If the process that started the run has ended, it will not be sent, and test data may be left behind.',
  'baseline.damaged': 'The only run that could be the baseline is damaged.',
  'baseline.missing': '--fail-on worse has nothing to compare with.',
  'baseline.create': 'Check the path {path}. To create a first baseline, run the task once without --fail-on.',
  'baseline.otherPlan': 'This run could not be compared with the baseline. {reason}',
  'baseline.renew': 'Use the load of the baseline, or run the task once without --fail-on for a new one.',
  'warning.no-baseline': 'Nothing was compared, because there is no baseline yet.',
  'warning.not-comparable': 'Nothing was compared with the baseline. {reason}',
  'baseline.weak':
    'The baseline has too little data, or is too unsteady, to tell whether the response times are worse. Make a new baseline with a longer run on a quiet machine.',
  'warning.cannot-tell':
    'There is too little data to tell whether the response times are worse than those of the baseline. Run the test for longer.',
  'warning.short':
    'Only {achieved} of {target} were handled. The generator fell behind at times, so the target may not be the cause.',
  'warning.bound': 'The target handled only {achieved} of {target}; the generator was fast enough.',
  'warning.unanswered': 'Only {achieved} of {target} were handled, because {n} requests got no usable response.',
  'warning.bound.peak': 'The target did not keep up with a rate of up to {peak}; the generator was fast enough.',
  'warning.mean-rate': '{rate} (means of a changing rate)',
  'warning.connections':
    'The target handled only {achieved} of {target}, because all {connections} connections were waiting for it. If it can handle more at once, allow more with --connections (load.connections).',
  'warning.connections.busy':
    'All {connections} connections were waiting for the target. If it can handle more at once, allow more with --connections (load.connections).',
  'warning.iterations':
    'Only {achieved} of {target} were reached, with {iterations} iterations in progress, which is the limit. If the target can handle more at once, raise --max-in-flight (load.maxInFlight; maxVUs in a script; load.users with a pool).',
  'warning.rate-limit':
    'Only {achieved} of {target} were reached, because iterations waited at the rate limit {name}. Raise that limit, or lower the rate of the load.',
  'warning.max-rate': 'Only {achieved} of {target} were reached, because the maximum rate of a machine is {rate}.',
  'warning.node-limit':
    'Only {achieved} of {target} were reached, because a node allows only {iterations} iterations in progress. If the target can handle more at once, raise its --node-max-in-flight.',
  'remark.small-delay': '{name} was {value}, of which up to {delay} may be the generator’s own delay.',
  'live.connections':
    'The target handles only {achieved} of {target}, because all {connections} connections are waiting for it. If it can handle more at once, allow more with --connections (load.connections).',
  'live.iterations':
    'Only {achieved} of {target} are reached, with {iterations} iterations in progress, which is the limit. If the target can handle more at once, raise --max-in-flight (load.maxInFlight; maxVUs in a script; load.users with a pool).',
  'live.rate-limit': 'Only {achieved} of {target} are reached, because iterations wait at the rate limit {name}.',
  'live.node-limit':
    'Only {achieved} of {target} are reached, because a node allows only {iterations} iterations in progress. If the target can handle more at once, raise its --node-max-in-flight.',
  'live.passing': 'All {n} thresholds are met so far.',
  'live.passing.one': 'The threshold {expression} is met so far.',
  'live.failing': '{expression} has not been met since {since}; the value is now {value}.',
  'live.pending': 'Running. {n} thresholds are not met yet.',
  'live.pending.one': 'Running. {name} is {value} so far, the threshold is {expression}.',
  'live.errors': 'Many requests have failed. The error rate is {errors} so far.',
  'live.errors.recent': 'Many requests are failing. The error rate of the last few seconds is {errors}.',
  'live.running': 'Running. No thresholds are set.',
  'live.bound':
    'The target handles {achieved} of {target}; {waiting} requests are waiting. The generator is fast enough.',
  'live.generator': 'Not trustworthy so far: {node} does not keep up ({detail}).',
  'live.overload': 'Not trustworthy so far: {n} more iterations were sent than planned.',
  'live.missing-users':
    'Not trustworthy so far: the virtual users did not run for {part} of their time. A node was paused or had no contact with the cluster.',
  'live.missing-users.limit':
    'Not trustworthy so far: the virtual users did not run for {part} of their time, because a node allows only {most} of them. Raise its --node-max-in-flight.',
  'live.missing-users.nodes':
    'Not trustworthy so far: {part} of the time of the virtual users is missing, because {nodes} stopped responding.',
  'live.lost': 'Not trustworthy so far: {part} of the load, {n} iterations, is missing.',
  'live.lost.nodes':
    'Not trustworthy so far: {part} of the load, {n} iterations, is missing, because {nodes} stopped responding.',
  'live.lost.caps':
    'Not trustworthy so far: {part} of the load, {n} iterations, was never sent, because the nodes reached their maximum rate or another limit.',
  'live.unanswered': 'No request has received a response yet: {message}.',
  'compare.targets': 'The targets differ, so the runs cannot be compared: {one} and {other}.',
  'compare.scenarios':
    'The totals cannot be compared, because the runs have different scenarios: [{one}] and [{other}].',
  'compare.models': 'One run has a target rate and the other has virtual users, so they cannot be compared.',
  'compare.users': 'The numbers of virtual users differ: {one} and {other}.',
  'compare.rates': 'The target rates differ, so the latencies cannot be compared: {one} and {other}.',
  'compare.stages': 'The load rises and falls differently in the two runs.',
  'compare.changed': 'The load was changed during one of the runs.',
  'compare.rateLimits': 'The rate limits differ.',
  'compare.pacing': 'The pacing of the users differs: {one} and {other}.',
  'compare.iterations':
    'The response times of run {run} contain the pauses of its iterations, because an older version measured them. Run it again to compare.',
  'compare.nothing': 'Run {run} has no responses, so there is nothing to compare.',
  'compare.delayed': 'In run {run}, up to {delay} of {name} may be the generator’s own delay.',
  'compare.profiles': 'The runs are different kinds of test: {one} and {other}.',
  'compare.environments': 'The runs are from different environments: {one} and {other}.',
  'compare.servers': 'The runs went to different servers: {one} and {other}.',
  'compare.heldBack': 'The maximum rate of a machine held the users of only one of the runs back.',
  'compare.lengths': 'The answers differ in length: {one} and {other} tokens on average.',
  'compare.failedBaseline': 'The baseline had failed. {reason}',
  'compare.untrustedBaseline': 'The baseline was not trustworthy. {reason}',
  'compare.untrusted': 'Run {run} is not trustworthy: its results include problems of the generator.',
  'compare.short':
    'A run of {seconds} s is short: only large changes can be distinguished from noise. Run for 30 s or more.',
  'run.stateDamaged': 'The saved state of the run is damaged.',
  'histogram.version': 'version {version} instead of {expected}',
  'histogram.slotInvalid': 'a slot is not valid',
  'histogram.countsInvalid': 'the counts do not add up',
  'histogram.rangeInvalid': 'the minimum or maximum is outside the counts',
  'histogram.sumInvalid': 'the sum is impossible',
  'histogram.damaged': 'Damaged histogram: {reason}.',
  'ledger.tooMany': '{count} more were started or dropped than planned',
  'ledger.planned': 'planned {planned}, but started {started} + dropped {dropped} + lost {lost}',
  'ledger.started': 'started {started}, but completed {completed} + cancelled {cancelled}',
  'bundle.noRun': 'This file does not contain a Stampede run.',
  'bundle.openExported': 'Open a .stampede file that was exported from the history.',
  'bundle.needsRun': 'A .stampede file contains the task too, but only the results are known.',
  'bundle.nameRun': 'Name a stored run instead. To list them, run: stampede history',
  'bundle.taskInvalid': 'The task in this file has problems.',
  'ledger.profile': 'the load has {held} iterations, but the nodes planned {planned}',
  'summary.invalid': '{name} does not contain run results: {path}{reason}.',
  'summary.unexpected': 'it is not as expected',
  'summary.fileHint': 'Give a file that was written by --json or -o json=F.',
  'summary.notJson': '{name} is not a JSON document.',
  'report.formatUnknown': '"{name}" is not a report format.',
  'report.formats': 'Use one of {formats}.',
  'report.noHistogram': 'Run {id} was stored without its histogram.',
  'report.runAgain': 'Run the task again: this version stores the histogram.',
  // What a run says about its monitors, and thresholds on their series.
  'remark.missing': 'The result lacks {n} of the {planned} planned iterations.',
  'remark.missing.users': 'The result lacks {part} of the time of the virtual users.',
  'remark.maybeSent': '{nodes} may have sent a part of that load without reporting it.',
  'remark.lostStarter':
    '{node} started this run and sent a part of its load, until it went to sleep or lost its connection. With --no-local-load, only the workers send.',
  'monitored.unlisted':
    'The monitor {name} was not read, because {host} is not among the private hosts of the master (--private-host).',
  'monitored.notAllowed':
    'The monitor {name} was not read, because the master may not connect to {host}. Start the nodes that may become master with --allow-host {host}.',
  'monitored.notStarted': 'The monitor {name} was not read: {reason}',
  'monitored.noAnswer': 'The monitor {name} did not answer before the run ended.',
  'monitored.gaps':
    'The monitor {name} was not read in time for {missed} of {seconds} seconds, so its series have gaps.',
  'monitored.tooMany':
    'A run stores at most {most} series, so {n} of the monitor {name} were left out. Select fewer with labels.',
  'monitored.notWatched': 'Nothing was watched, because the master of this run cannot read monitors.',
  'monitored.thresholdInvalid': '{threshold} is not a valid threshold on a monitored series.',
  'monitored.thresholdExample':
    'Write the series, then min, mean, max, last or a percentile, then the limit: monitor.host.cpu.mean<80%.',
  'monitored.seriesUnknown': 'No monitor has a series named {name}.',
  'monitored.monitorUnknown': 'The task has no monitor named {name}.',
  'monitored.limitInvalid': '{value} is not a valid limit for {series}.',
  'monitored.limitExample': 'Write it like {example}.',
  'monitored.needsMonitor': 'The threshold {threshold} needs a monitor.',
  'monitored.addMonitor': 'Add monitors to the task or its environment, or use --monitor URL.',
  'monitored.wholeTaskOnly': 'Monitors watch the whole run, so {threshold} cannot belong to a scenario.',
  'monitored.moveThreshold': 'Move it to the thresholds of the task.',

  // Results up to 0.5.0 have this sentence.
  'verdict.failed.more': '{name} was {value}, the threshold is {expression}; {n} more failed.',

  // The following texts are only used by results that were stored without an `ending`.
  'verdict.passed.bound':
    'The thresholds are met, but the target handled only {achieved} of {target}; the generator was fast enough.',
  'verdict.failed.bound':
    '{name} was {value}, the threshold is {expression}; the target handled only {achieved} of {target}, the generator was fast enough.',
  'verdict.done.bound':
    'The target handled only {achieved} of {target}; the generator was fast enough. No thresholds were set.',
  'verdict.stopped': 'Stopped at {at}. {sentence}',
  'verdict.timeouts': '{sentence} Timeouts ({n}) are not part of the response times.',
  'remark.errors': 'However, the error rate was {errors}. To fail such a run, add a threshold such as errors<1%.',
  'verdict.passed.connections':
    'The thresholds are met, but the target handled only {achieved} of {target}, because all {connections} connections were waiting for it. If it can handle more at once, allow more with --connections (load.connections).',
  'verdict.failed.connections':
    '{name} was {value}, the threshold is {expression}; all {connections} connections were waiting for the target. If it can handle more at once, allow more with --connections (load.connections).',
  'verdict.done.connections':
    'The target handled only {achieved} of {target}, because all {connections} connections were waiting for it. If it can handle more at once, allow more with --connections (load.connections). No thresholds were set.',
  'verdict.passed.iterations':
    'The thresholds are met, but only {achieved} of {target} were reached, with {iterations} iterations in progress, which is the limit. If the target can handle more at once, raise --max-in-flight (load.maxInFlight; maxVUs in a script; load.users with a pool).',
  'verdict.passed.node-limit':
    'The thresholds are met, but only {achieved} of {target} were reached, because a node allows only {iterations} iterations in progress. If the target can handle more at once, raise its --node-max-in-flight.',
  'verdict.failed.iterations':
    '{name} was {value}, the threshold is {expression}. Only {achieved} of {target} were reached, with {iterations} iterations in progress, which is the limit. If the target can handle more at once, raise --max-in-flight (load.maxInFlight; maxVUs in a script; load.users with a pool).',
  'verdict.failed.node-limit':
    '{name} was {value}, the threshold is {expression}. Only {achieved} of {target} were reached, because a node allows only {iterations} iterations in progress. If the target can handle more at once, raise its --node-max-in-flight.',
  'verdict.done.iterations':
    'Only {achieved} of {target} were reached, with {iterations} iterations in progress, which is the limit. If the target can handle more at once, raise --max-in-flight (load.maxInFlight; maxVUs in a script; load.users with a pool). No thresholds were set.',
  'verdict.done.node-limit':
    'Only {achieved} of {target} were reached, because a node allows only {iterations} iterations in progress. If the target can handle more at once, raise its --node-max-in-flight. No thresholds were set.',
  'verdict.scenario-stopped': '{name} was stopped at {at}. {sentence}',
} as const

export const msg = messagesOf({ ...common, ...results })
