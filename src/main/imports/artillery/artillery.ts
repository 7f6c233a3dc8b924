import { msg } from '../../../shared/messages/en/imports.ts'
import { stepsIn } from '../../../shared/task/workload/flow.ts'
import { formatThinkTime, isStage, MAX_STEPS } from '../../../shared/task/workload/steps.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { AuthSpec, FlowPart, LoadSpec, StepSpec } from '../../../shared/task/task.ts'
import { accounted, noteUnread, peek } from '../common/accounting.ts'
import { nameFrom, noteTaken, nothingLeft } from '../common/assemble.ts'
import { givenValues } from '../common/given-values.ts'
import { FoundAuth } from '../common/auth.ts'
import { FilesBeside } from '../common/files-beside.ts'
import { onlySteps, withKnownValues } from '../common/flow-parts.ts'
import { member, record, text } from '../common/foreign.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { repaired, written } from '../common/repair.ts'
import { labelIn, Selection } from '../common/selection.ts'
import { asJson, capturedBy, EACH, withJsonValues, type Captured, capturesIn } from './captures.ts'
import { ScriptData } from './data.ts'
import { allowedStatuses, expectedOf, expectPluginOf, hasStrictMatch, matchedOf, type TextOf } from './expectations.ts'
import { namesIn, wholeNamesIn } from './expressions.ts'
import { FlowReader, type Call } from './flow.ts'
import { phasesLoad } from './load.ts'
import { callUrl, stepRequestOf } from './request.ts'
import { readArtilleryScript, type Script } from './script.ts'
import { thresholdsOf } from './thresholds.ts'
import { followsRedirects, transportOf } from './transport.ts'
import { ScriptValues } from './values.ts'
import { socketActionOf } from './socket-flow.ts'

/**
 * Converts a test script of Artillery. Each arrival of a virtual user is an iteration, which executes one of the
 * scenarios. Parts without an equivalent are reported and left out.
 */

/** Plugins that only affect the output, or are read elsewhere. */
const PLUGINS =
  /^(?:ensure|expect|metrics-by-endpoint|apdex|publish-metrics|statsd|cloudwatch|datadog|slack|influxdb.*|.*report.*)$/

/** See `noteUnread`. */
const NO_EFFECT = `name description tags log $.x-* $.version config.environments config.variables config.processor config.engines
  config.target config.apdex config.statsInterval config.includeFiles config.bundling http.extendedMetrics
  defaults.think jitter expect.outputFormat expect.formatter useOnlyRequestNames
  skipEmptyLines=true loadAll=false skipHeader mode=uniform setContentLengthHeader
  transports forceNew upgrade reconnection* rejectUnauthorized=true`
/** Artillery sends this header by default. */
const COMPRESSED = { 'Accept-Encoding': 'gzip, deflate, br' }

/** Throws AppError `bad-input`. */
export function parseArtillery(document: unknown, options: ImportOptions): Found {
  const notes = new ImportNotes()
  const script = readArtilleryScript(document, options.environment, notes)
  if (script.scenarios.length === 0) throw refusal(msg('artillery.invalid'), msg('artillery.scenarios'))
  const values = new ScriptValues({ ...script, given: givenValues(options.environments), notes })
  const files = new FilesBeside(options, notes)
  const data = new ScriptData(script.config['payload'], files, (path) => values.fixed(path) ?? path)
  values.use(data)
  notePlugins(script, notes)
  const reader = new FlowReader({ script, values, notes, thinkTime: options.thinkTime !== false })
  const parts = flowOf(script, reader, values, notes)
  const { known, kept } = selected(reader.calls, { script, values, options, notes })
  const thresholds = thresholdsOf(script.config, notes)
  const builder = new StepBuilder({ script, values, notes, files, options })
  const { steps, flow } = builder.build(kept, onlySteps(parts, new Set(kept.map(({ name }) => name))))
  if (steps.every(isStage)) throw nothingLeft(notes)
  const { vars, env, draw } = values
  const task = repaired(
    {
      load: phasesLoad(script.config, values, notes),
      ...(kept.some((call) => socketActionOf(call) === null) ? { headers: COMPRESSED } : {}),
      steps,
      flow,
      thresholds: [...thresholds, ...(builder.hasExpectations ? [ALL_CHECKS] : [])],
      transport: transportOf(
        script.config,
        kept.map(({ request }) => request),
        notes,
      ),
      ...builder.auth,
      ...Object.fromEntries(
        Object.entries({ vars, env, draw, data: data.data }).filter(([, one]) => Object.keys(one).length > 0),
      ),
    },
    notes,
  )
  if (task === null) throw nothingLeft(notes)
  data.accountForUnused()
  noteUnread(script.document, NO_EFFECT, notes)
  const [only, ...others] = script.scenarios
  const spec = requireTaskSpec({
    ...(others.length === 0 && only!.isNamed ? nameFrom(only!.name) : {}),
    ...written(task),
  })
  noteParts(spec.load, Object.keys({ ...vars, ...env }).length, spec.thresholds.length, notes)
  noteTaken(task.steps[0]!.request, task.steps.length, notes)
  const servers = script.targets.flatMap((target) => values.fixed(target) ?? []).filter((url) => URL.canParse(url))
  return {
    spec,
    notes,
    requests: known.map(labelIn(known)),
    chosen: known.filter(({ call }) => kept.includes(call)).map(labelIn(known)),
    servers,
    namedEnvironments: script.environments,
  }
}

function notePlugins({ config }: Script, notes: ImportNotes): void {
  for (const [name, settings] of Object.entries(record(config['plugins']))) {
    if (!PLUGINS.test(name)) notes.skip(`plugins: ${name}`, 'unsupported')
    if (name !== 'ensure' && name !== 'expect') accounted(settings)
  }
}

/** Builds a flow in which each iteration chooses one scenario. `before` and `after` are executed once per run. */
function flowOf(
  { scenarios, before, after }: Script,
  reader: FlowReader,
  values: ScriptValues,
  notes: ImportNotes,
): FlowPart[] {
  const once = before === null ? [] : reader.read(before, 'setup')
  const choices = scenarios.flatMap((scenario) => {
    const given = values.number(scenario.weight)
    if (given === null) notes.skip(`${scenario.name}: weight`, 'number-unknown', { value: 1 })
    const weight = Math.floor(given ?? 1)
    if (weight <= 0) {
      notes.skip(scenario.name, 'disabled')
      accounted(scenario.flow)
    }
    const parts = weight <= 0 ? [] : reader.read(scenario)
    return parts.length === 0 ? [] : [{ scenario, weight, parts }]
  })
  const [only, ...others] = choices
  if (after !== null) once.push(...reader.read(after, 'teardown'))
  if (only === undefined) return once
  if (others.length === 0) return [...once, ...only.parts]
  const choose = choices.map(({ scenario, weight, parts }) => ({
    ...(weight === 1 ? {} : { weight }),
    do: stepsIn(parts).length > 1 ? [{ transaction: reader.transactionName(scenario.name), do: parts }] : parts,
  }))
  return [...once, { choose }]
}

interface Context {
  script: Script
  values: ScriptValues
  notes: ImportNotes
  options: ImportOptions
}

function selected(calls: readonly Call[], { script, values, options, notes }: Context) {
  const known = calls.map((call) => {
    const { config } = script
    const url = callUrl({ call, config, values, notes: new ImportNotes(), server: options.server, isKnown: () => true })
    const { origin = '', pathname = '/' } = URL.parse(url.replace(/\{\{[^{}]*\}\}/g, '0')) ?? {}
    return { call, name: call.name, method: call.method, url: url.replace(/\?.*$/s, ''), path: pathname, origin }
  })
  const kept = new Selection(options.select).keep(known, notes)
  for (const one of known) if (!kept.includes(one)) accounted(one.call.request)
  return { known, kept: kept.map(({ call }) => call) }
}

interface StepContext extends Context {
  files: FilesBeside
}

/** One failed `expect` fails a run of Artillery. */
const ALL_CHECKS = 'checks >= 100%'

/** Turns requests into the steps of a task. */
class StepBuilder {
  auth: { auth?: AuthSpec } = {}
  /** Whether a step has checks that come from `expect`. */
  hasExpectations = false
  readonly #context: StepContext

  constructor(context: StepContext) {
    this.#context = context
  }

  build(all: readonly Call[], parts: readonly FlowPart[]): { steps: StepSpec[]; flow: FlowPart[] } {
    const { script, values, notes, files, options } = this.#context
    for (const { name } of all.slice(MAX_STEPS)) notes.skip(name, 'too-many', { most: MAX_STEPS })
    const calls = all.slice(0, MAX_STEPS)
    const compared = comparedIn(calls)
    const used = new Set([...peek(() => usedIn(calls, script)), ...compared])
    const typed = wholeNamesIn(calls.map(({ request: { json, body } }) => [json, typeof body === 'object' && body]))
    const captured = calls.map((call) => withJsonValues(this.#capturedBy(call, used), typed))
    const skeleton = calls.map(({ name, once }, i) => {
      const extract = captured[i]!.map((one) => [values.nameOf(one.name), extractionOf(one, compared)])
      return {
        name,
        extract: Object.fromEntries(extract) as Record<string, string>,
        ...(once === undefined ? {} : { once }),
      } as StepSpec
    })
    const repeated = onlySteps(parts, new Set(calls.flatMap(({ name, once }) => (once === undefined ? [name] : []))))
    const texts: TextOf[] = []
    const { built, flow } = withKnownValues(skeleton, repeated, (i, isKnown, isCertain) => {
      // Artillery captures before it compares, whereas a step checks first.
      const own = capturedNames(calls[i]!)
      texts[i] = (written) =>
        [...namesIn([written])].some((name) => own.includes(name)) ? null : values.compared(written, isCertain)
      return stepRequestOf({
        call: calls[i]!,
        config: script.config,
        values,
        notes,
        files,
        server: options.server,
        isKnown,
      })
    })
    const judged = this.#judged(calls, texts)
    const pairs = [...typed].map((name) => [values.nameOf(name), values.nameOf(asJson(name))])
    const outlines = withUsedForms(skeleton, [built, flow, judged], pairs)
    const found = new FoundAuth(
      calls.map((call) => authOf(call, values)),
      notes,
      undefined,
      (template) => template.replace(/\{\{vars\.([\w-]+)\}\}/g, (_, name: string) => values.vars[name] ?? ''),
    )
    this.auth = found.ofTask
    const someFollow = calls.some(({ request }) => followsRedirects(request))
    const steps = calls.map((call, i): StepSpec => {
      const { extract = {}, ...step } = outlines[i]!
      const { checks, stops } = judged[i]!
      return {
        ...step,
        ...found.authorized(built[i]!, i),
        ...(Object.keys(extract).length === 0 ? {} : { extract }),
        ...(checks.length === 0 ? {} : { checks }),
        ...(call.pause.maxMs === 0 ? {} : { thinkTime: formatThinkTime(call.pause) }),
        ...(someFollow && !followsRedirects(call.request) ? { follow: false as const } : {}),
        ...(stops ? {} : { onFailure: 'stop-if-missing' as const }),
      }
    })
    return { steps, flow }
  }

  /** The checks of each step, and whether a failed one ends the iteration. An error status alone does not in Artillery. */
  #judged(calls: readonly Call[], texts: readonly TextOf[]): { checks: string[]; stops: boolean }[] {
    const { script, notes } = this.#context
    const plugin = expectPluginOf(script.config)
    const expected = calls.map((call, i) =>
      expectedOf(call, socketActionOf(call) === null ? plugin : null, texts[i]!, notes),
    )
    this.hasExpectations = expected.some((checks) => checks.length > 0)
    return calls.map((call, i) => {
      const checks = [...new Set([...expected[i]!, ...matchedOf(call, texts[i]!, notes)])]
      const stops = hasStrictMatch(call) || call.once !== undefined || (expected[i]!.length > 0 && plugin!.endsUser)
      if (socketActionOf(call) !== null) return { checks, stops: true }
      if (checks.some((check) => check.startsWith('status'))) return { checks, stops }
      if (this.hasExpectations && call.once === undefined) notes.skip(call.place, 'status-checked')
      return { checks: [...checks, ...allowedStatuses(call)], stops }
    })
  }

  #capturedBy(call: Call, used: ReadonlySet<string>): Captured[] {
    return capturedBy(call.request, used, isStrictIn(this.#context.script)).filter(({ name, expression, isText }) => {
      if (expression === null) this.#context.notes.skip(`${call.place}: ${name}`, 'extraction')
      else this.#context.values.defineExtracted(this.#context.values.nameOf(name), isText)
      return expression !== null
    })
  }
}

function extractionOf({ name, expression, isStrict, isJson, isText }: Captured, compared: ReadonlySet<string>): string {
  if (isStrict || name.includes(EACH)) return expression!
  // Artillery writes a missing JSON value as JavaScript does. For a condition, it must be falsy.
  return `${expression} or ${JSON.stringify(isJson ? '""' : isText || compared.has(name) ? '' : 'undefined')}`
}

/**
 * A value can be extracted twice, as text and as JSON. Removes the extraction that is not needed.
 * @param uses the requests and the flow.
 * @param pairs the two names of each such value.
 */
function withUsedForms(steps: readonly StepSpec[], uses: unknown, pairs: readonly (readonly string[])[]): StepSpec[] {
  const used = new Set([...JSON.stringify(uses).matchAll(/\bstep\.([\w-]+)/g)].map(([, name]) => name))
  const unused = new Set(pairs.flatMap(([plain, json]) => (!used.has(json) ? [json] : used.has(plain) ? [] : [plain])))
  return steps.map((step) => ({
    ...step,
    extract: Object.fromEntries(Object.entries(step.extract ?? {}).filter(([name]) => !unused.has(name))),
  }))
}

/** The names that requests use, also in the defaults of the script. */
function usedIn(calls: readonly Call[], { config }: Script): Set<string> {
  const sent = calls.map(({ request: { expect: _, match: __, ...others } }) => others)
  const expected = calls.flatMap((call) =>
    [...namesIn([call.request['expect'], call.request['match']])].filter((name) => !capturedNames(call).includes(name)),
  )
  return new Set([...namesIn([sent, config['defaults'], member(config['http'], 'defaults')]), ...expected])
}

function capturedNames({ request }: Call): unknown[] {
  return capturesIn(request).map((one) => one['as'])
}

/** The names in conditions of requests. */
function comparedIn(calls: readonly Call[]): Set<string> {
  const texts = calls.map(({ request }) => text(request['ifTrue']) ?? '')
  return new Set(texts.flatMap((one) => one.match(/[A-Za-z_][\w.]*/g) ?? []))
}

/** Whether a scenario ends if a value cannot be captured. */
function isStrictIn({ config }: Script): boolean {
  const defaults = [record(record(config['http'])['defaults']), record(config['defaults'])]
  return !defaults.some((one) => one['strictCapture'] === false)
}

function authOf({ request }: Call, values: ScriptValues): AuthSpec | null {
  const { user, pass } = record(request['auth'])
  if (user === undefined) return null
  const template = (value: unknown): string => values.template(text(value) ?? '', () => false)
  return { type: 'basic', username: template(user), password: template(pass) }
}

function noteParts(load: LoadSpec, variables: number, thresholds: number, notes: ImportNotes): void {
  notes.takeLoad(load)
  if (variables > 0) notes.take(variables === 1 ? 'variable' : 'variables', { n: variables })
  if (thresholds > 0) notes.take(thresholds === 1 ? 'threshold' : 'thresholds', { n: thresholds })
}
