import { msg } from '../../../shared/messages/en/imports.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { LoadSpec } from '../../../shared/task/task.ts'
import { nameFrom, noteTaken, nothingLeft } from '../common/assemble.ts'
import { escaped } from '../common/extractions.ts'
import { FilesBeside } from '../common/files-beside.ts'
import { givenValues } from '../common/given-values.ts'
import { uniqueName } from '../common/names.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { written as taskOf } from '../common/repair.ts'
import { labelIn, Selection } from '../common/selection.ts'
import { PlanData } from './data.ts'
import { joinGroups, usedNames } from './extractors.ts'
import { isRequest } from './element-kinds.ts'
import type { PlanParts } from './thread-tree.ts'
import { usedByLoop } from './for-each.ts'
import { GroupReader, type ReadGroup } from './group.ts'
import { withIncluded } from './included.ts'
import { inSeconds, isIdleGroup } from './load.ts'
import { elementsOf, PlanElement } from './plan.ts'
import { UnreadParts } from './unread.ts'
import { PlanValues } from './values.ts'
import { readXml } from './xml.ts'
import { MAX_SCENARIOS } from '../../../shared/task/schema/scenario-schema.ts'
import { plainScript } from './scripts.ts'

/**
 * Converts a test plan of JMeter (.jmx). Each thread group becomes a task, or a scenario if there are several. Elements
 * without an equivalent are reported and left out.
 */

const PROPERTY_FILES = ['jmeter.properties', 'user.properties', 'test.properties']
/** Maximum number of characters read from a text or properties file. */
const MAX_TEXT = 1_048_576
/** Matches the variables in texts and scripts, in the XML of the plan. */
const USED = /\$\{([^${}()]+)\}|vars\.get\w*\(\s*(?:["']|&quot;|&apos;|&#3[49];)([^"'&]+)/g

/** Throws AppError `bad-input`. */
export function parseJMeter(written: string, options: ImportOptions, isRequired = (_property: string) => false): Found {
  const own = readXml(written, msg('import.jmeter'))
  if (/ScriptWrapper$/.test(own.tag)) throw refusal(msg('jmeter.internal'), msg('jmeter.save'))
  const notes = new ImportNotes()
  const files = new FilesBeside(options, notes)
  const { document, texts } = withIncluded(own, { files, notes, canRead: options.readFile !== undefined })
  const text = [written, ...texts].join('\n')
  const top = elementsOf(document)
  // A thread group that was saved by itself has no test plan around it.
  const plan = top.find(({ type }) => type === 'TestPlan') ?? new PlanElement(document, document.children[0], null)
  if (plan.children.length === 0)
    throw plan.type === 'TestPlan' ? nothingIn(plan, notes) : refusal(msg('jmeter.invalid'), msg('jmeter.save'))
  const properties = propertiesBeside(text, files)
  const values = new PlanValues(notes, {
    isSet: settersIn(text),
    given: new Map(Object.entries(givenValues(options.environments))),
    property: (name) => properties.get(name),
    isRequired,
    textOf: (path) => files.startOf(path, MAX_TEXT),
  })
  const unread = new UnreadParts()
  const parts = planParts(top, values, notes, unread)
  // If all thread groups are disabled, all are imported, with their variables.
  const threadGroups = plan.children.filter(({ type }) => type.endsWith('ThreadGroup'))
  const roots = threadGroups.some(({ isEnabled }) => isEnabled) ? [plan] : [plan, ...threadGroups]
  const elements = roots.flatMap((root) => withModules(root, parts.elementAt))
  defineVariables(plan, elements, values)
  const data = new PlanData(values, notes, files)
  const passed = sharePassed([...new Set([...top.flatMap((one) => [one, ...one.all()]), ...elements])], values)
  const used = usedNames([
    ...passed,
    ...[...text.matchAll(USED)].map(([, braces, script]) => (braces ?? script)!.trim()),
    ...elements.flatMap((element) => usedByLoop(element, values)),
  ])
  joinGroups(elements, values, used)
  const reader = new GroupReader({ plan, values, data, files, notes, options, used, parts, unread })
  const { groups: main, once } = groupsOf(plan, top, values, notes)
  const groups = main.map((group, i) => reader.open(group, i === 0 || passed.length > 0 ? once : []))
  if (main.length > 1 && passed.length > 0) for (const { name } of once) notes.skip(name, 'setup-each')
  const known = groups.flatMap((group) => group.requests)
  const kept = new Selection(options.select).keep(known, notes)
  const read = groups.flatMap(
    (group) => group.build(new Set(kept.filter((one) => group.requests.includes(one)).map(({ step }) => step))) ?? [],
  )
  const isSerial = plan.properties.flag('TestPlan.serialize_threadgroups')
  for (const element of [plan, ...main, ...once]) unread.include(element)
  unread.report(notes)
  if (read.length === 0) throw nothingIn(plan, notes)
  const spec = requireTaskSpec({
    ...nameFrom(plan.name),
    ...shared(values, data),
    ...(read.length === 1 ? taskOf(read[0]!.task) : { scenarios: scenariosOf(read, isSerial, values, notes) }),
  })
  noteParts(read, values, notes)
  return {
    spec,
    notes,
    defaults: values.defaults,
    requests: known.map(labelIn(known)),
    chosen: kept.map(labelIn(known)),
  }
}

/** The error for a plan without any usable request. It names the disabled requests. */
function nothingIn(plan: PlanElement, notes: ImportNotes): Error {
  const visit = (element: PlanElement, isOff: boolean): void => {
    if (isOff && isRequest(element)) notes.skip(element.place, 'disabled')
    for (const child of element.children) visit(child, isOff || !child.isEnabled)
  }
  visit(plan, false)
  return nothingLeft(notes)
}

/**
 * Returns a test for whether the plan may set a variable. That is assumed if its name appears anywhere outside of
 * `${…}`. If the plan can set unknown names, such as through an included file, it is assumed for every variable.
 */
function settersIn(text: string): (name: string) => boolean {
  const others = text.replace(USED, ' ')
  const setsAny = /name="variableNames"(?:\s*\/>|><\/)|<IncludeController|vars\.put\w*\(\s*(?!["'&])/.test(text)
  return (name) => {
    const [, base = name] = /^(.+)_(?:g?\d+|matchNr|ALL)$/s.exec(name) ?? []
    const isBuiltIn = /^(?:__jm__|START\.|TESTSTART\.|JMeterThread\.)/.test(name)
    return setsAny || isBuiltIn || new RegExp(`(?<![\\w-])${escaped(base)}(?![\\w-])`).test(others)
  }
}

/** The properties in files beside the plan, if the plan uses any. JMeter gets these files with `-q`. */
function propertiesBeside(text: string, files: FilesBeside): ReadonlyMap<string, string> {
  if (!/\$\{__(?:P|property)\(|image_parser">true/.test(text)) return new Map()
  const lines = PROPERTY_FILES.flatMap((path) => files.startOf(path, MAX_TEXT).split(/\r?\n/))
  return new Map(
    lines.flatMap((line) => {
      const [, name, value = ''] = /^\s*([^#!\s=:][^\s=:]*)\s*[=:\s]\s*(.*?)\s*$/.exec(line) ?? []
      return name === undefined ? [] : [[name, value] as const]
    }),
  )
}

/** The enabled elements, with the target of each module controller in its place. Targets are usually disabled. */
function withModules(
  parent: PlanElement,
  elementAt: PlanParts['elementAt'],
  open: readonly PlanElement[] = [],
): PlanElement[] {
  return [...parent.all()].flatMap((element) => {
    const target =
      element.type === 'ModuleController' ? elementAt(element.properties.texts('ModuleController.node_path')) : null
    return target === null || open.includes(target)
      ? [element]
      : [target, ...withModules(target, elementAt, [...open, target])]
  })
}

/** User defined variables apply to the whole plan, wherever they are. */
function defineVariables(plan: PlanElement, elements: readonly PlanElement[], values: PlanValues): void {
  const lists = [
    plan.properties.inner('TestPlan.user_defined_variables'),
    ...elements.filter(({ type }) => type === 'Arguments').map(({ properties }) => properties),
  ]
  for (const variable of lists.flatMap((list) => list?.items('Arguments.arguments') ?? []))
    values.define(variable.text('Argument.name'), variable.text('Argument.value'))
}

/**
 * Separates the main thread groups from those that run once before or after them. A plan fragment without a thread
 * group counts as one group.
 */
function groupsOf(
  plan: PlanElement,
  top: readonly PlanElement[],
  values: PlanValues,
  notes: ImportNotes,
): { groups: PlanElement[]; once: PlanElement[] } {
  // JMeter also executes thread groups beside the test plan.
  const beside = top.includes(plan) ? top.filter((element) => element !== plan) : []
  const groups = [...plan.children, ...beside].filter(({ type }) => /ThreadGroup$/.test(type))
  // If all groups are disabled, all are imported: the plan was probably saved while they were tried one by one.
  const areAllOff = groups.every(({ isEnabled }) => !isEnabled)
  if (areAllOff && groups.length > 0) notes.skip(plan.name, 'all-disabled')
  const idle = groups.filter((group) => group.isEnabled && isIdleGroup(group, values))
  for (const { name } of idle) notes.skip(name, 'no-users')
  const enabled = groups.filter((group) => (group.isEnabled || areAllOff) && !idle.includes(group))
  const preparing = enabled.filter((group) => preparesOthers(group, values))
  const isOnce = (group: PlanElement): boolean => /^(?:Setup|Post)ThreadGroup$/.test(group.type)
  const areAllOnce = enabled.every((group) => isOnce(group) || preparing.includes(group))
  const once = enabled.filter((group) => isOnce(group) || (!areAllOnce && preparing.includes(group)))
  const main = enabled.filter((group) => !once.includes(group))
  for (const { name } of main.slice(MAX_SCENARIOS)) notes.skip(name, 'too-many-groups', { most: MAX_SCENARIOS })
  if (main.length > 0) return { groups: main.slice(0, MAX_SCENARIOS), once }
  return { groups: groups.length > 0 ? once.slice(0, MAX_SCENARIOS) : [plan], once: [] }
}

function planParts(
  top: readonly PlanElement[],
  values: PlanValues,
  notes: ImportNotes,
  unread: UnreadParts,
): PlanParts {
  const paths = new Map<string, PlanElement>()
  const visit = (element: PlanElement, above: readonly string[]): void => {
    const path = [...above, element.name]
    const key = path.join('\n')
    if (!paths.has(key)) paths.set(key, element)
    for (const child of element.children) visit(child, path)
  }
  for (const element of top) visit(element, [])
  return {
    values,
    notes,
    // A path usually begins with the root of the tree in JMeter's window, so it is first tried without that name.
    elementAt: (path) => {
      const found = paths.get(path.slice(1).join('\n')) ?? paths.get(path.join('\n')) ?? null
      if (found !== null) unread.include(found)
      return found
    },
  }
}

function shared({ vars, env, draw }: PlanValues, { data }: PlanData): object {
  return Object.fromEntries(
    Object.entries({ vars, env, draw, data }).filter(([, entries]) => Object.keys(entries).length > 0),
  )
}

/** @param isSerial the thread groups run one after the other. */
function scenariosOf(
  read: readonly ReadGroup[],
  isSerial: boolean,
  values: PlanValues,
  notes: ImportNotes,
): Record<string, object> {
  let startAfter = 0
  const scenarios: Record<string, object> = {}
  for (const [i, { group, task, delay, seconds, isEstimated }] of read.entries()) {
    const begin = startAfter + delay
    const load: LoadSpec = { ...task.load!, ...(begin > 0 ? { startAfter: inSeconds(begin) } : {}) }
    scenarios[uniqueName(values.fixed(group.name) ?? group.name, Object.keys(scenarios), 'group')] = {
      ...taskOf(task),
      load,
    }
    if (!isSerial || i === read.length - 1) continue
    if (isEstimated) notes.skip(group.name, 'serial', { length: inSeconds(seconds) })
    startAfter = begin + seconds
  }
  return scenarios
}

function noteParts(read: readonly ReadGroup[], { vars, env }: PlanValues, notes: ImportNotes): void {
  if (read.length > 1) notes.take('scenarios', { n: read.length })
  else notes.takeLoad(read[0]!.task.load!)
  const n = Object.keys(vars).length + Object.keys(env).length
  if (n > 0) notes.take(n === 1 ? 'variable' : 'variables', { n })
  const steps = read.flatMap(({ task }) => task.steps)
  noteTaken(steps[0]!.request, steps.length, notes)
}

/**
 * Thread groups pass values to each other through properties, which scripts and functions set, or through a plugin's
 * FIFO queues.
 */
interface Passed {
  property: string
  variable: string
}

const SET_PROPERTY = /\$\{__setProperty\(\s*([^,(){}]+),\s*\$\{([^{}]+)\}/g
const PUT_PROPERTY = /props\.put\(\s*["']([^"']+)["']\s*,\s*vars\.get\(\s*["']([^"']+)/g
const ONLY_VARIABLE = /^\$\{([^{}]+)\}$/

/** Registers the variables that any thread group passes to others, and returns their names. */
function sharePassed(all: readonly PlanElement[], values: PlanValues): string[] {
  const passed = all.flatMap(passedBy)
  for (const { property, variable } of passed) values.share(property, variable)
  for (const { type, properties } of all) {
    const property = queueOf(properties.text('FifoName'))
    if (type === 'FifoPopPreProcessor' && passed.some((one) => one.property === property))
      values.define(properties.text('Variable'), `\${__P(${property})}`)
  }
  return passed.map(({ variable }) => variable)
}

/** Whether a thread group runs only once and passes a value to other groups. It is then executed before them. */
function preparesOthers(group: PlanElement, values: PlanValues): boolean {
  const { type, properties } = group
  const loops = properties.inner('ThreadGroup.main_controller')?.text('LoopController.loops') ?? ''
  const isOnce = [properties.text('ThreadGroup.num_threads'), loops].every((one) => values.fixed(one)?.trim() === '1')
  return type === 'ThreadGroup' && isOnce && [...group.all()].some((element) => passedBy(element).length > 0)
}

function passedBy(element: PlanElement): Passed[] {
  const { type, properties } = element
  if (type === 'FifoPutPostProcessor') {
    const [, variable] = ONLY_VARIABLE.exec(properties.text('Value').trim()) ?? []
    return variable === undefined ? [] : [{ property: queueOf(properties.text('FifoName')), variable }]
  }
  const written = properties.allText()
  const found = [SET_PROPERTY, PUT_PROPERTY].flatMap((pattern) =>
    [...written.matchAll(pattern)].map(([, property, variable]) => ({ property: property!, variable: variable! })),
  )
  return [...(plainScript(element)?.shares ?? []), ...found]
}

function queueOf(name: string): string {
  return `queue ${name.trim()}`
}
