import type { Cause } from '../../shared/results/ending.ts'
import { wasStopped } from '../../shared/results/run-length.ts'
import { allThresholds } from '../../shared/results/scenarios/all-thresholds.ts'
import type { Summary } from '../../shared/results/summary.ts'
import { judgesErrors } from '../../shared/results/verdict/warnings.ts'
import { causeOfLoad, notesOf } from '../../shared/results/outcome.ts'
import { shownThreshold } from '../../shared/results/counting/figures/threshold-value.ts'
import { thresholdValue } from '../../shared/results/views/labels.ts'
import { maskUrl } from '../../shared/task/masking.ts'
import { html, type Markup } from './page/markup.ts'

interface TestCase {
  name: string
  /** Missing if the test has passed. */
  result?: 'error' | 'failure' | 'skipped'
  type?: string
  message?: string
}

/** The test that every run has. */
const TRUSTWORTHY = 'the result is trustworthy'

const error = (type: string): TestCase => ({ name: TRUSTWORTHY, result: 'error', type })
const failure = (name: string, type: string): TestCase => ({ name, result: 'failure', type })
const RUN_FAILED = failure('the run passed', 'run')
const TEARDOWN_FAILED = failure('teardown() succeeded', 'script')

/** The test that fails for each cause. */
const CASE_OF_CAUSE: Record<Cause, TestCase | null> = {
  'thresholds-met': null,
  'no-thresholds': null,
  'threshold-failed': RUN_FAILED,
  'threshold-stopped-run': RUN_FAILED,
  'error-limit': failure('few enough errors to go on', 'error limit'),
  'fell-behind': RUN_FAILED,
  'no-response': error('no response'),
  'script-no-response': error('no response'),
  'script-marked-failed': RUN_FAILED,
  'script-aborted': RUN_FAILED,
  'teardown-error': TEARDOWN_FAILED,
  'teardown-timeout': TEARDOWN_FAILED,
  'teardown-could-not-run': TEARDOWN_FAILED,
  'worse-than-baseline': failure('not worse than the baseline', 'baseline'),
  'not-compared': failure('compared with the baseline', 'baseline'),
  'counts-differ': error('not trustworthy'),
  'load-differs': error('not trustworthy'),
  'generator-cpu': error('not trustworthy'),
  'generator-late': error('not trustworthy'),
  'delayed-figures': error('not trustworthy'),
  aborted: error('aborted'),
  'stopped-by-other': error('aborted'),
  'endless-code': error('aborted'),
  'not-stored': error('aborted'),
  'could-not-run': error('could not run'),
  'script-error-at-start': error('could not run'),
  'script-aborted-at-start': error('could not run'),
}

/**
 * The run as JUnit XML: a test for whether the result can be trusted, one for its cause, one per threshold, and one per
 * failed check.
 */
export function junitOf(summary: Summary): string {
  const { run, reason } = summary
  const seconds = (run.durationMs / 1000).toFixed(3)
  const cases = [...endingCases(summary), ...skippedCases(summary), ...thresholdCases(summary), ...checkCases(summary)]
  const count = (wanted: TestCase['result']): number => cases.filter(({ result }) => result === wanted).length
  const counts = html`tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}"`
  const output = [reason, ...notesOf(summary).map(({ text }) => text)].join('\n')
  return html`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="stampede" ${counts} time="${seconds}">
  <testsuite name="${run.name}" ${counts} skipped="${count('skipped')}" time="${seconds}" timestamp="${run.startedAt.slice(0, 19)}" hostname="${summary.nodes[0]?.name ?? ''}">
    <properties><property name="run" value="${run.id}"/><property name="target" value="${targetsOf(summary)}"/><property name="outcome" value="${summary.ending.outcome}"/></properties>
${cases.map((one) => markupOf(one, run.name, one.name === TRUSTWORTHY ? seconds : '0'))}    <system-out>${output}</system-out>
  </testsuite>
</testsuites>
`.text
}

function endingCases(summary: Summary): TestCase[] {
  const { cause, causeOfLoad: ofLoad, warnings } = summary.ending
  const casesOf = (one: Cause | undefined, message: string | undefined): TestCase[] => {
    // A failed threshold has a test of its own.
    if (one === 'threshold-failed' && allThresholds(summary).some(({ ok }) => !ok)) return []
    const found = one === undefined ? null : CASE_OF_CAUSE[one]
    return found === null || message === undefined ? [] : [{ ...found, message }]
  }
  const earlier = warnings.find(({ kind }) => kind === 'earlier-failure')
  const cases = [...casesOf(ofLoad, earlier?.text), ...casesOf(cause, summary.reason)]
  return cases.some(({ name }) => name === TRUSTWORTHY) ? cases : [{ name: TRUSTWORTHY }, ...cases]
}

/** JUnit has no warnings. Skipped tests keep a run from looking like a complete success, and do not fail the job. */
function skippedCases(summary: Summary): TestCase[] {
  if (summary.verdict === 'failed') return []
  const { outcome, warnings } = summary.ending
  // An aborted run has an error that says so.
  const isStopped = outcome !== 'aborted' && wasStopped(summary)
  const stop = warnings.find(({ kind }) => kind === 'stopped')?.text ?? (isStopped ? summary.reason : null)
  return [
    ...(stop === null ? [] : [{ name: 'the run reached its end', message: stop }]),
    ...warnings
      .filter(({ kind }) => kind !== 'stopped')
      .map(({ kind, scenario, text }) => ({
        name: `${scenario === undefined ? '' : `${scenario}: `}warning: ${kind}`,
        message: text,
      })),
  ].map((one) => ({ ...one, result: 'skipped' }))
}

function thresholdCases(summary: Summary): TestCase[] {
  return allThresholds(summary).map((result) => {
    const { expression: name } = shownThreshold(result)
    return result.ok ? { name } : { ...failure(name, 'threshold'), message: `${name}: was ${thresholdValue(result)}` }
  })
}

/** Failures that the thresholds accept must not fail the job, so they are skipped tests, like warnings. */
function checkCases(summary: Summary): TestCase[] {
  const hasFailedRun =
    summary.verdict === 'failed' &&
    (causeOfLoad(summary) === 'error-limit' || allThresholds(summary).some((one) => !one.ok && judgesErrors(one)))
  return summary.checks
    .filter(({ failed }) => failed > 0)
    .map(({ expression, passed, failed }) => ({
      name: `check: ${expression}`,
      ...(hasFailedRun ? { result: 'failure', type: 'check' } : { result: 'skipped' }),
      message: `${expression}: failed ${failed} of ${passed + failed} times`,
    }))
}

function markupOf({ name, result, type, message = '' }: TestCase, suite: string, seconds: string): Markup {
  const details =
    result !== undefined && html`<${result}${type !== undefined && html` type="${type}"`} message="${message}"/>`
  return html`    <testcase classname="${suite}" name="${name}" time="${seconds}">${details}</testcase>
`
}

/** Method and URL of the run, or of each of its scenarios. */
function targetsOf({ run, scenarios }: Summary): string {
  const runs = scenarios?.map((scenario) => scenario.run) ?? [run]
  return [...new Set(runs.map(({ method, target }) => `${method} ${maskUrl(target)}`))].join(', ')
}
