import { msg } from '../../../shared/messages/en/imports.ts'
import { literalVar } from '../../../shared/task/expressions/template-text.ts'
import { ofEach } from '../../../shared/records.ts'
import { stepsIn } from '../../../shared/task/steps/flow.ts'
import { MAX_STEPS } from '../../../shared/task/steps/steps.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { FlowPart, LoadSpec } from '../../../shared/task/task.ts'
import { accounted, noteUnread } from '../common/accounting.ts'
import { nameFrom, noteTaken, noteTooMany, nothingLeft } from '../common/assemble.ts'
import { givenValues } from '../common/given-values.ts'
import { FilesBeside } from '../common/files-beside.ts'
import { onlySteps } from '../common/flow-parts.ts'
import { record } from '../common/foreign.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { repaired, written, type Draft } from '../common/repair.ts'
import { labelIn, Selection } from '../common/selection.ts'
import { ScriptData } from './data.ts'
import { FlowReader, type Call } from './flow.ts'
import { phasesLoad } from './load.ts'
import { PlainSteps } from './plain-steps.ts'
import { ProcessorSteps } from './processor-steps.ts'
import { executedProcessor, type Executed } from './processor-use.ts'
import { callUrl } from './request.ts'
import { readArtilleryScript, type Script } from './script.ts'
import { thresholdsOf } from './thresholds.ts'
import { transportOf } from './transport.ts'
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
export async function parseArtillery(document: unknown, options: ImportOptions): Promise<Found> {
  const notes = new ImportNotes()
  const script = readArtilleryScript(document, options.environment, notes)
  if (script.scenarios.length === 0) throw refusal(msg('artillery.invalid'), msg('artillery.scenarios'))
  const given = givenValues(options.environments)
  const values = new ScriptValues({ ...script, given, notes })
  const files = new FilesBeside(options, notes)
  const data = new ScriptData(script.config['payload'], files, (path) => values.fixed(path) ?? path)
  values.use(data)
  notePlugins(script, notes)
  const executed = await executedProcessor({ script, values, data, given, notes }, options.readCode)
  const reader = new FlowReader({ script, values, notes, executed, thinkTime: options.thinkTime !== false })
  const parts = flowOf(script, reader, values, notes)
  const { known, kept } = selected(reader.calls, { script, values, options, notes })
  const thresholds = thresholdsOf(script.config, notes)
  const context = { script, values, notes, files, options }
  const { hasExpectations, vars = {}, env = {}, ...workload } = workloadOf(kept, parts, executed, context)
  const requests = kept.filter(({ code }) => code === undefined)
  const task = repaired(
    {
      load: phasesLoad(script.config, values, notes),
      ...(requests.some((call) => socketActionOf(call) === null) ? { headers: COMPRESSED } : {}),
      ...workload,
      thresholds: [...thresholds, ...(hasExpectations ? [ALL_CHECKS] : [])],
      transport: transportOf(
        script.config,
        requests.map(({ request }) => request),
        notes,
      ),
      ...Object.fromEntries(
        Object.entries({ vars, env, draw: values.draw, data: data.data }).filter(
          ([, one]) => Object.keys(one).length > 0,
        ),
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
  const sending = task.steps.filter((step) => !kept.some(({ name, code }) => name === step.name && code !== undefined))
  if (sending.length === 0) throw nothingLeft(notes)
  noteTaken(sending[0]!.request, sending.length, notes)
  const servers = script.targets.flatMap((target) => values.fixed(target) ?? []).filter((url) => URL.canParse(url))
  return {
    spec,
    notes,
    fixed: notes.loadNames,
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
    if (given === null && scenarios.length > 1)
      notes.unknownLoad(`${scenario.name}: weight`, values.unknown(scenario.weight), 1)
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

/** Code without a request is always kept. */
function selected(calls: readonly Call[], { script, values, options, notes }: Context) {
  const known = calls
    .filter(({ code }) => code === undefined)
    .map((call) => {
      const { config } = script
      const url = callUrl({
        call,
        config,
        values,
        notes: new ImportNotes(),
        server: options.server,
        isKnown: () => true,
      })
      const { origin = '', pathname = '/' } = URL.parse(url.replace(/\{\{[^{}]*\}\}/g, '0')) ?? {}
      return { call, name: call.name, method: call.method, url: url.replace(/\?.*$/s, ''), path: pathname, origin }
    })
  const kept = new Selection(options.select).keep(known, notes)
  for (const one of known) if (!kept.includes(one)) accounted(one.call.request)
  const chosen = new Set(kept.map(({ call }) => call))
  return { known, kept: calls.filter((call) => call.code !== undefined || chosen.has(call)) }
}

/** The steps and their flow, with the variables and the code that they need. Throws AppError `bad-input`. */
function workloadOf(
  all: readonly Call[],
  parts: readonly FlowPart[],
  executed: Executed | null,
  { options: { server }, ...context }: Context & { files: FilesBeside },
): Draft & { hasExpectations: boolean } {
  const { values, notes } = context
  noteTooMany(all, notes)
  const calls = all.slice(0, MAX_STEPS)
  if (calls.every(({ code, once }) => code !== undefined || once !== undefined)) throw nothingLeft(notes)
  const flow = onlySteps(parts, new Set(calls.flatMap(({ name, once }) => (once === undefined ? [name] : []))))
  if (executed === null) {
    const builder = new PlainSteps({ ...context, server })
    const built = builder.build(calls, flow)
    const vars = ofEach(values.vars, literalVar)
    return { ...built, ...builder.auth, vars, env: values.env, hasExpectations: builder.hasExpectations }
  }
  const builder = new ProcessorSteps({ ...context, ...executed, server })
  const steps = builder.build(calls)
  const { variables, ...initial } = executed.ofProcessor.initial()
  return { steps, flow, ...initial, code: builder.code(variables), hasExpectations: builder.hasExpectations }
}

/** One failed `expect` fails a run of Artillery. */
const ALL_CHECKS = 'checks >= 100%'

function noteParts(load: LoadSpec, variables: number, thresholds: number, notes: ImportNotes): void {
  notes.takeLoad(load)
  if (variables > 0) notes.take(variables === 1 ? 'variable' : 'variables', { n: variables })
  if (thresholds > 0) notes.take(thresholds === 1 ? 'threshold' : 'thresholds', { n: thresholds })
}
