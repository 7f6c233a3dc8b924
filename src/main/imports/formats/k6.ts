import { msg } from '../../../shared/messages/en/imports.ts'
import { defaultTaskSpec, requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { accounted, noteUnread, peek, tracked } from '../common/accounting.ts'
import { list, number, record, text, type Foreign } from '../common/foreign.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { isSet, k6Load, k6Tags, k6Thresholds, k6Transport, noteThresholds } from './k6-options.ts'

/**
 * Converts k6 options in JSON (a file for `k6 run --config`, or the output of `k6 inspect script.js`) to load and
 * thresholds. The requests are in the k6 script, which is not read, so the user must give the URL.
 */

const NOWHERE = 'http://127.0.0.1:8080/'
/** Options for the output and the internals of k6. */
const INNER = new Set([
  'summaryTrendStats',
  'summaryTimeUnit',
  'discardResponseBodies',
  'noSummary',
  'systemTags',
  'setupTimeout',
  'teardownTimeout',
  'noSetup',
  'noTeardown',
  'paused',
  'linger',
  'noUsageReport',
  'throw',
  'batch',
  'batchPerHost',
  'httpDebug',
  'httpDebugRedact',
  'execution',
  'address',
  'out',
  'collectors',
  'ext',
  'cloud',
  'noCookiesReset',
  'executionSegmentSequence',
  'consoleOutput',
  'metricSamplesBufferSize',
  'totalDuration',
  'maxVUs',
])

/** See `noteUnread`. `k6 inspect` prints unset options as false or 0. */
const NO_EFFECT = '*=false *=0 scenarios.*.tags preAllocatedVUs tlsAuth.*.domains abortOnFail delayAbortEval'

/** Checks the types of the values, because other load testing tools use the same keys for other things. */
export function isK6Options(document: unknown): boolean {
  const { scenarios, stages, thresholds, vus, iterations, rps } = optionsOf(document)
  return (
    Object.values(record(scenarios)).some((one) => text(record(one)['executor']) !== undefined) ||
    list(stages).some((one) => number(record(one)['target']) !== undefined) ||
    Object.values(record(thresholds)).some((one) => typeof one === 'string' || Array.isArray(one)) ||
    [vus, iterations, rps].some((one) => number(one) !== undefined)
  )
}

/** Throws AppError `bad-input`. */
export function parseK6(document: unknown, { server }: ImportOptions): Found {
  const options = tracked(optionsOf(document))
  if (!peek(() => isK6Options(options))) throw refusal(msg('k6.invalid'), msg('import.k6Options'))
  const notes = new ImportNotes()
  const load = k6Load(options, notes)
  if (load !== null) notes.takeLoad(load)
  const judged = k6Thresholds(options['thresholds'], notes)
  noteThresholds(judged.thresholds.length, notes)
  for (const key of Object.keys(options).filter((one) => INNER.has(one))) {
    if (isSet(options[key])) notes.skip(key, 'k6-inner')
    accounted(options[key])
  }
  // These are listed as a whole.
  accounted(Object.values(record(options['scenarios'])).slice(load === null ? 0 : 1), list(options['tlsAuth']).slice(1))
  if (server === undefined) notes.skip(NOWHERE, 'no-target')
  const userAgent = text(options['userAgent'])
  const spec = requireTaskSpec({
    name: 'k6',
    load: load ?? defaultTaskSpec('').load,
    ...judged,
    transport: k6Transport(options, notes),
    request: {
      url: server ?? NOWHERE,
      headers: userAgent === undefined || userAgent === '' ? {} : { 'user-agent': userAgent },
    },
    tags: k6Tags(options['tags']),
  })
  noteUnread(options, NO_EFFECT, notes)
  return { spec, notes }
}

/** In a config file the options are at the top level, in a bundle under `options`. */
function optionsOf(document: unknown): Foreign {
  const options = record(document)
  return typeof options['options'] === 'object' && options['options'] !== null ? record(options['options']) : options
}
