import { AppError } from '../../../shared/errors.ts'
import { literalVar } from '../../../shared/task/expressions/template-text.ts'
import { ofEach } from '../../../shared/records.ts'
import { readProperties } from '../../../shared/imports/properties.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { encodingNamed } from '../../../shared/task/request/charset.ts'
import { nameFrom, noteTaken, nothingLeft } from '../common/assemble.ts'
import { escaped } from '../common/extractions.ts'
import { FilesBeside } from '../common/files-beside.ts'
import { givenValues } from '../common/given-values.ts'
import { refusal, type Found, type ImportOptions } from '../common/notes.ts'
import { PlanNotes } from './document/plan-notes.ts'
import { written as taskOf } from '../common/repair.ts'
import { labelIn, Selection } from '../common/selection.ts'
import { PlanData } from './variables/data.ts'
import { joinGroups, usedNames, type UsedNames } from './elements/extractors.ts'
import { isRequest, isTcp } from './document/element-kinds.ts'
import type { PlanParts } from './flow/thread-tree.ts'
import { usedByLoop } from './variables/for-each.ts'
import { GroupReader, type ReadGroup } from './group.ts'
import { withIncluded } from './elements/included.ts'
import { elementsOf, PlanElement } from './document/plan.ts'
import { UnreadParts } from './elements/unread.ts'
import { PlanLimits } from './load/rates.ts'
import { readSettingsFiles } from './settings-files.ts'
import { PlanValues } from './variables/values.ts'
import { readXml } from './document/xml.ts'
import { cookieVariables } from './scripts/cookie-variables.ts'
import { START_VARIABLES } from './scripts/initial-values.ts'
import { PlanCode } from './scripts/plan-code.ts'
import { elementsForCode, Survey, VARIABLE_NAME } from './scripts/survey.ts'
import { phaseOf, ThreadCode } from './scripts/thread-code.ts'
import { noteLostProperties, noteWrittenFiles } from './scripts/untranslated.ts'
import { codedLifecycle, groupsOf, scenariosOf } from './thread-groups.ts'
import { requireKnownLoads } from './load/computed-load.ts'

/**
 * Converts a test plan of JMeter (.jmx). Each thread group becomes a task, or a scenario if there are several. Elements
 * without an equivalent are reported and left out.
 */

const PROPERTY_FILES = ['jmeter.properties', 'user.properties', 'test.properties']
/** Maximum number of characters read from a text or properties file. */
const MAX_TEXT = 1_048_576

/** The task has code only if the plan needs it. Throws AppError `bad-input`. */
export function parseJMeter(written: string, options: ImportOptions, isRequired = (_property: string) => false): Found {
  const open = openPlan(written, options, isRequired)
  const { notes, plan, elements, survey } = open
  for (const { place } of elementsForCode([plan, ...elements], survey)) notes.needsCode(place)
  for (const name of cookieVariables([plan, ...elements], open)) notes.needsCode(`\${${name}}`)
  // A task over TCP has no steps, and so no code.
  if (elements.some(isTcp)) return converted(open, options, false)
  if (notes.forCode.size > 0) return converted(open, options, true)
  try {
    const plain = converted(open, options, false)
    if (notes.forCode.size === 0) return plain
  } catch (error) {
    if (!(error instanceof AppError) || notes.forCode.size === 0) throw error
  }
  // Reading marks the elements, so the plan is opened again.
  return converted(openPlan(written, options, isRequired), options, true)
}

/** The properties and user defined variables to which an import can give values. */
export function namesReadBy(written: string, options: ImportOptions): string[] {
  const { plan, elements, survey, values } = openPlan(written, options, () => false)
  // A disabled thread group is imported if all are disabled.
  const all = [plan, ...plan.children.filter(({ type }) => type.endsWith('ThreadGroup')), ...elements]
  const named = (kind: 'reads' | 'propertyReads'): string[] => [...survey.names(all, kind).named]
  const ofTimers = all.some(({ type }) => type.endsWith('RandomTimer')) ? ['timer.factor'] : []
  return [...named('propertyReads'), ...ofTimers, ...named('reads').filter((name) => values.isDefined(name))]
}

interface OpenPlan {
  /** The XML, with that of included files. */
  text: string
  plan: PlanElement
  top: PlanElement[]
  /** All that are executed. */
  elements: PlanElement[]
  values: PlanValues
  notes: PlanNotes
  files: FilesBeside
  parts: PlanParts
  unread: UnreadParts
  survey: Survey
}

function openPlan(written: string, options: ImportOptions, isRequired: (property: string) => boolean): OpenPlan {
  const own = readXml(written, msg('import.jmeter'))
  if (/ScriptWrapper$/.test(own.tag)) throw refusal(msg('jmeter.internal'), msg('jmeter.save'))
  const notes = new PlanNotes()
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
    properties,
    isRequired,
    fileName: options.fileName,
    textOf: (path, encoding) => files.startOf(path, MAX_TEXT, { encoding: encodingNamed(encoding) }),
  })
  const unread = new UnreadParts()
  const parts = planParts(top, values, notes, unread)
  // If all thread groups are disabled, all are imported, with their variables.
  const threadGroups = plan.children.filter(({ type }) => type.endsWith('ThreadGroup'))
  const roots = threadGroups.some(({ isEnabled }) => isEnabled) ? [plan] : [plan, ...threadGroups]
  const elements = roots.flatMap((root) => withModules(root, parts.elementAt))
  defineVariables(plan, elements, values)
  const survey = new Survey(text, values, {
    plan: plan.name,
    file: (path) => files.startOf(values.beforeRun(path)?.trim() ?? '', MAX_TEXT) || null,
  })
  const beside = top.includes(plan) ? top.filter((one) => one.isEnabled && phaseOf(one) >= 0) : []
  elements.push(...beside.flatMap((group) => [group, ...withModules(group, parts.elementAt)]))
  return { text, plan, top, elements, values, notes, files, parts, unread, survey }
}

function converted(open: OpenPlan, options: ImportOptions, hasCode: boolean): Found {
  const { plan, elements, values, notes, files, parts, unread } = open
  const code = hasCode ? planCodeOf(open, options) : undefined
  const data = new PlanData(values, notes, files)
  readSettingsFiles(open, data)
  const used = namesUsedIn(open)
  if (!hasCode) joinGroups(elements, values, used)
  const inside = (group: PlanElement): PlanElement[] => withModules(group, parts.elementAt)
  const ofPlan = plan.children.filter((one) => one.isEnabled && phaseOf(one) < 0)
  const codeFor = (groups: readonly PlanElement[]): ThreadCode | undefined =>
    code && new ThreadCode(code, [plan, ...ofPlan, ...groups.flatMap(inside)], data)
  const limits = new PlanLimits(values, notes)
  const reader = new GroupReader({ ...open, data, options, used, codeFor, limits })
  const isSerial = plan.properties.flag('TestPlan.serialize_threadgroups')
  requireKnownLoads(open, isSerial, inside)
  const { groups: main, once } = groupsOf(open, (enabled) =>
    code === undefined
      ? enabled.filter((group) => phaseOf(group) !== 1)
      : codedLifecycle(enabled, inside, isSerial, code),
  )
  // The first scenario has the setup.
  const first = main.find((group) => inside(group).some(isRequest)) ?? main[0]
  const groups = main.map((group) => reader.open(group, group === first ? once : [], group === first))

  const known = groups.flatMap((group) => group.requests)
  const kept = new Selection(options.select).keep(known, notes)
  const read = groups.flatMap(
    (group) => group.build(new Set(kept.filter((one) => group.requests.includes(one)).map(({ step }) => step))) ?? [],
  )
  if (hasCode && !read.some(({ group }) => group === first))
    for (const { name } of once) notes.skip({ what: name, gap: 'write' }, 'code')
  for (const element of [plan, ...main, ...once]) unread.include(element)
  unread.report(notes)
  if (!hasCode) for (const place of notes.forCode) notes.skip({ what: place, gap: 'write' }, 'tcp-code')
  noteLostProperties(open)
  noteWrittenFiles(elements, data, notes)
  if (read.length === 0) throw nothingIn(plan, notes)
  const spec = requireTaskSpec({
    ...nameFrom(plan.name),
    ...shared(values, data, limits.usedBy(read.map(({ task }) => task))),
    ...(read.length === 1 ? taskOf(read[0]!.task) : { scenarios: scenariosOf(read, isSerial, values) }),
  })
  noteParts(read, values, notes)
  return {
    spec,
    notes,
    defaults: values.defaults,
    fixed: [...new Set([...fixedProperties(open, code), ...notes.loadNames, ...values.givenForLoad])],
    requests: known.map(labelIn(known)),
    chosen: kept.map(labelIn(known)),
  }
}

function namesUsedIn({ text, elements, values }: OpenPlan): UsedNames {
  return usedNames([
    ...(text.match(VARIABLE_NAME) ?? []).map((name) => name.trim()),
    ...elements.flatMap((element) => usedByLoop(element, values)),
  ])
}

/** The properties that the task does not read from a variable of the same name, or not everywhere. */
function fixedProperties({ plan, elements, survey, values }: OpenPlan, code: PlanCode | undefined): string[] {
  const all = [plan, ...elements]
  const written = survey.names(all, 'propertyWrites').named
  const isVariable = (name: string): boolean =>
    (Object.hasOwn(values.vars, name) || Object.hasOwn(values.env, name)) &&
    (code?.readByCode.has(`props.${name}`) !== true || values.propertyNames().includes(name))
  return [...survey.names(all, 'propertyReads').named].filter(
    (name) => survey.isNeededEarly(name) || !(written.has(name) || isVariable(name)),
  )
}

function planCodeOf(open: OpenPlan, { thinkTime }: ImportOptions): PlanCode {
  const { text, values, elements, plan, survey } = open
  for (const [name, value] of Object.entries(START_VARIABLES)) if (text.includes(name)) values.define(name, value)
  const code = new PlanCode({ ...open, elements: [plan, ...elements], hasTimers: thinkTime !== false })
  for (const element of elements) {
    const [read, written] = [survey.names([element], 'propertyReads'), survey.names([element], 'propertyWrites')]
    for (const name of read.named.intersection(written.named)) values.recomputed.add(name)
  }
  values.leaveToCode(
    (call, isInThread) => code.isComputed(call, isInThread),
    (name) => code.isRead(name),
  )
  return code
}

/** The error for a plan without any usable request. It names the disabled requests. */
function nothingIn(plan: PlanElement, notes: PlanNotes): Error {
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
  const others = text.replace(VARIABLE_NAME, ' ')
  const setsAny = /name="variableNames"(?:\s*\/>|><\/)|<IncludeController/.test(text)

  return (name) => {
    const [, base = name] = /^(.+)_(?:g?\d+|matchNr|ALL)$/s.exec(name) ?? []
    const isBuiltIn = /^(?:__jm__|START\.|TESTSTART\.|JMeterThread\.)/.test(name)
    return setsAny || isBuiltIn || new RegExp(`(?<![\\w-])${escaped(base)}(?![\\w-])`).test(others)
  }
}

/** The properties in files beside the plan, if the plan uses any, or has timers that `timer.factor` changes. JMeter gets these files with `-q`. */
function propertiesBeside(text: string, files: FilesBeside): ReadonlyMap<string, string> {
  if (!/\$\{__(?:P|property)\(|props\b|getProp|image_parser">true|RandomTimer\b/.test(text)) return new Map()
  return new Map(PROPERTY_FILES.flatMap((path) => readProperties(files.startOf(path, MAX_TEXT))))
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

function planParts(top: readonly PlanElement[], values: PlanValues, notes: PlanNotes, unread: UnreadParts): PlanParts {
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

function shared({ vars, env, draw }: PlanValues, { data }: PlanData, rateLimits: object): object {
  return Object.fromEntries(
    Object.entries({ vars: ofEach(vars, literalVar), env, draw, data, rateLimits }).filter(
      ([, entries]) => Object.keys(entries).length > 0,
    ),
  )
}

function noteParts(read: readonly ReadGroup[], { vars, env }: PlanValues, notes: PlanNotes): void {
  if (read.length > 1) notes.take('scenarios', { n: read.length })
  else notes.takeLoad(read[0]!.task.load!)
  const n = Object.keys(vars).length + Object.keys(env).length
  if (n > 0) notes.take(n === 1 ? 'variable' : 'variables', { n })
  const steps = read.flatMap(({ task }) => task.steps)
  noteTaken(steps[0]!.request, steps.length, notes)
}
