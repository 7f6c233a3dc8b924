import { msg } from '../../../shared/messages/en/imports.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { StepSpec, TaskSpec } from '../../../shared/task/task.ts'
import { accounted, noteUnread, peek, tracked } from '../common/accounting.ts'
import { FilesBeside } from '../common/files-beside.ts'
import { member, record, text, writtenOf, type Foreign } from '../common/foreign.ts'
import { uniqueName } from '../common/names.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { nothingLeft } from '../common/assemble.ts'
import { givenValues } from '../common/given-values.ts'
import { parseJMeter } from '../jmeter/jmeter.ts'
import { criteriaIn, reportedCriteria, thresholdsOf, type Criteria } from './criteria.ts'
import { escaped, planText } from './elements.ts'
import { groupElement, executionLoad } from './load.ts'
import { planGroups } from './plan-file.ts'
import { ScenarioReader } from './scenario.ts'
import { flagOf, fullForm, settingList } from './values.ts'
import { hasScenarios, namedScenarios } from '../../../shared/task/parts.ts'

/**
 * Converts a Taurus configuration. Like Taurus itself, this import first builds a JMeter plan. The plan then becomes a
 * task, with a scenario for each execution.
 */

/** The settings that change neither the load nor the verdict, and defaults. See `noteUnread`. */
const NO_EFFECT = `
  $.settings $.cli $.cli-aliases $.install-id $.version $.reporting $.locations* execution.*.locations* execution.locations*
  jmeter.path jmeter.version jmeter.download-link jmeter.plugins jmeter.detect-plugins jmeter.memory-xmx jmeter.gui
  jmeter.*-jtl-flags jmeter.shutdown-wait jmeter.force-ctg jmeter.class files write-xml-jtl distributed
  description message force-parent-sample compile-cache use-dns-cache-mgr authorization.clear realm concat
  include-timers=false random-source-ip=false validate-xml=false ignore-whitespace=true use-namespaces=false
  target=current-thread executor=jmeter`

/** An execution as thread groups of the plan. */
interface ReadExecution {
  groups: readonly string[]
  /** Names of the thread groups. */
  names: readonly string[]
  criteria: readonly unknown[]
}

/** Throws AppError `bad-input`. */
export function parseTaurus(document: unknown, options: ImportOptions): Found {
  const config = record(tracked(document))
  const executions = settingList(
    config['execution'] ?? Object.keys(record(config['scenarios'])).map((scenario) => ({ scenario })),
  )
  if (executions.length === 0) throw refusal(msg('taurus.invalid'), msg('taurus.addExecution'))
  const notes = new ImportNotes()
  const names: string[] = []
  const read = executions.map((one) => readExecution(fullForm(one, 'scenario'), config, names, options, notes))
  const groups = read.flatMap((one) => one.groups)
  if (groups.length === 0) throw nothingLeft(notes)
  const isSerial = flagOf(member(member(config['modules'], 'local'), 'sequential')) === true
  const plan = planText(
    names.length === 1 ? names[0]! : 'Taurus',
    { 'TestPlan.serialize_threadgroups': isSerial },
    groups,
  )
  // Taurus reads `${NAME}` from the environment, and has no default for it.
  const isRequired = (name: string): boolean => name === name.toUpperCase() && plan.includes(`\${${name}}`)
  const found = parseJMeter(withProperties(plan, propertiesOf(config)), options, isRequired)
  const spec = withCriteria(found.spec, read, reportedCriteria(config['reporting']), notes)
  accountForOthers(config)
  noteUnread(config, NO_EFFECT, notes)
  found.notes.add(notes)
  found.notes.taken.push(...notes.taken)
  return { ...found, spec, fixed: [...new Set([...(found.fixed ?? []), ...notes.loadNames])] }
}

/** Scenarios that are not executed, the settings of other tools and reports, and monitoring have no effect on the load. */
function accountForOthers(config: Foreign): void {
  const [scenarios, modules] = [record(config['scenarios']), record(config['modules'])]
  const used = new Set<unknown>(config['execution'] === undefined ? Object.keys(scenarios) : [])
  const collect = (part: unknown): void => {
    if (typeof part !== 'object' || part === null) return
    for (const [key, value] of Object.entries(part))
      if (key === 'scenario' || key === 'include-scenario') {
        if (typeof value === 'object') collect(value)
        else used.add(String(value))
      } else collect(value)
  }
  peek(() => {
    collect(settingList(config['execution']).map((one) => fullForm(one, 'scenario')))
    for (const name of used) collect(member(scenarios, String(name)))
  })
  for (const name of Object.keys(scenarios)) if (!used.has(name)) accounted(scenarios[name])
  for (const name of Object.keys(modules)) if (name !== 'jmeter' && name !== 'local') accounted(modules[name])
  accounted(
    settingList(config['services']).filter((one) => peek(() => fullForm(one, 'module')['module']) === 'monitoring'),
  )
}

/** @param names the names of all thread groups so far. This execution's names are appended. */
function readExecution(
  execution: Foreign,
  config: Foreign,
  names: string[],
  options: ImportOptions,
  notes: ImportNotes,
): ReadExecution {
  const { scenario } = execution
  const name = text(scenario) ?? ''
  const known = member(config['scenarios'], name)
  const settings = known === undefined ? (name === '' ? record(scenario) : { script: name }) : fullForm(known, 'script')
  const load = executionLoad(execution, text(config['provisioning']) ?? 'local', (written) =>
    resolved(written, config, options),
  )
  const script = text(settings['script'])
  const title = (written: string): string => {
    const free = uniqueName(written, names, 'scenario')
    names.push(free)
    return free
  }
  const criteria = [...criteriaIn(execution['criteria']), ...criteriaIn(settings['criteria'])]
  for (const one of load.unknown) {
    // The rate limit of `throughput` has the times of the execution, and no flag replaces it.
    const part = one.setting === 'hold-for' && load.throughput === 0 ? 'length' : undefined
    notes.unknownLoad(name === '' ? one.setting : `${name}: ${one.setting}`, one, 0, part)
  }
  // Other executors send the same requests, but a browser sends more.
  if (script === undefined && execution['executor'] === 'selenium') notes.skip(`${name}: selenium`, 'unsupported')
  const resolve = (written: string): string =>
    resolved(withProperties(written, settings['properties'], String), config, options)
  const before = names.length
  const files = new FilesBeside(options, notes)
  const groups =
    script === undefined
      ? [groupElement(title(name), load, new ScenarioReader(config, execution, files).elements(settings))]
      : /\.jmx$/i.test(script)
        ? planGroups(script, settings, load, { title, resolve }, options, notes)
        : noteScript(script, execution, notes)
  if (groups.length === 0) accounted(execution, settings)
  return {
    groups: groups.map((group) => withProperties(group, settings['properties'])),
    names: names.slice(before),
    criteria,
  }
}

/** Reports a test in another language, which has no thread groups. */
function noteScript(path: string, { executor }: Foreign, notes: ImportNotes): [] {
  if (executor === 'k6') notes.skip(path, 'k6-script', { path })
  else notes.skip(path, 'other-script')
  return []
}

/** Adds the criteria of the whole test, and those of each execution. */
function withCriteria(
  spec: TaskSpec,
  executions: readonly ReadExecution[],
  common: readonly unknown[],
  notes: ImportNotes,
): TaskSpec {
  const namesIn = (steps: readonly StepSpec[] = []): string[] => steps.map(({ name }) => name)
  if (!hasScenarios(spec)) {
    const all = [...common, ...executions.flatMap(({ criteria }) => criteria)]
    return all.length === 0 ? spec : withThresholds(spec, thresholdsOf(all, namesIn(spec.steps), notes), notes)
  }
  const scenarios = namedScenarios(spec).map(([name, scenario]) => {
    const own = executions.find(({ names }) => names.includes(name))?.criteria ?? []
    return [
      name,
      own.length === 0
        ? scenario
        : { ...scenario, ...joined(scenario, thresholdsOf(own, namesIn(scenario.steps), notes)) },
    ]
  })
  const whole = { ...spec, scenarios: Object.fromEntries(scenarios) as TaskSpec['scenarios'] } as TaskSpec
  return withThresholds(whole, thresholdsOf(common, [], notes), notes)
}

function withThresholds(spec: TaskSpec, criteria: Criteria, notes: ImportNotes): TaskSpec {
  const n = criteria.thresholds.length
  if (n > 0) notes.take(n === 1 ? 'threshold' : 'thresholds', { n })
  return requireTaskSpec({ ...spec, ...joined(spec, criteria) })
}

/** A plan that stops at an error has a threshold of its own. */
function joined({ thresholds = [] }: { thresholds?: string[] }, criteria: Criteria): Criteria {
  return { ...criteria, thresholds: [...thresholds, ...criteria.thresholds] }
}

/**
 * Inserts the properties that the configuration gives to JMeter: `${__P(host)}`, `${__property(host)}`.
 * @param plan text of a JMeter plan.
 */
function withProperties(plan: string, properties: unknown, encode = escaped): string {
  // Only those that are used are read. The others configure JMeter itself, and are reported.
  return plan.replace(/\$\{__(?:P|property)\(\s*([^,(){}\s]+)\s*(?:,[^(){}]*)?\)\}/g, (whole, name: string) => {
    const value = member(properties, name)
    return value === undefined ? whole : encode(writtenOf(value))
  })
}

function propertiesOf(config: Foreign): unknown {
  return member(member(config['modules'], 'jmeter'), 'properties')
}

/** Inserts variables and properties into a setting of the load. */
function resolved(written: string, config: Foreign, { environments }: ImportOptions): string {
  const given = givenValues(environments)
  const env = member(config['settings'], 'env')
  return withProperties(written, propertiesOf(config), String)
    .replace(/\$\{([\w.-]+)\}/g, (whole, name: string) => writtenOf(member(given, name) ?? member(env, name) ?? whole))
    .replace(/\$\{__P\(([^,()]+)(?:,([^()]*))?\)\}/g, (whole, name: string, usual: string | undefined) =>
      writtenOf(member(given, name) ?? usual ?? whole),
    )
}
