import { fieldOwner } from '../../../../shared/task/expressions/field-names.ts'
import { isVariableName } from '../../../../shared/task/schema/parts/names-schema.ts'
import { renameInThresholds } from '../checks/threshold-form.ts'
import type { NamedForm } from './name-lists.ts'
import type { ScenarioForm } from '../scenarios/scenario-form.ts'
import type { ExtractRow } from '../steps/extract-form.ts'
import { allNodes, assignedBy, nodesIn, SECTIONS, type FlowNode } from '../steps/flow-form.ts'
import { thresholdsOfValue } from '../steps/value-metrics.ts'
import { usesIn, valueUses, type Group, type Use } from './value-uses.ts'

/** Which parts of a task see a variable, a secret, a drawn or extracted value, or a data file. */

export type Renamed = ({ name: string } | FlowNode) & { usedAs?: string }

/** The rules for the name of one row. */
export interface Naming {
  isValid: (name: string) => boolean
  /** Another row has the name, and that is an error. */
  isTaken: (name: string) => boolean
  /** The task has the name in another meaning. It becomes that of the row only if the user ends with it. */
  isInUse: (name: string) => boolean
  /** Some uses could no longer tell the row from another value with the new name, and that is an error too. */
  merges?: (from: string, to: string) => boolean
  move: (from: string, to: string) => void
  /** What an empty name stands for. */
  fallback?: string
}

export type Workload = NamedForm | ScenarioForm

export function workloadsOf(form: NamedForm): Workload[] {
  return form.scenarios.length === 0 ? [form] : form.scenarios
}

/** The name that a row has in its field. */
export function typedName(row: Renamed): string {
  return 'name' in row
    ? row.name
    : row.kind === 'forEach'
      ? row.as
      : row.kind === 'transaction'
        ? row.value
        : assignedBy(row)
}

export function setName(row: Renamed, name: string): void {
  if ('name' in row) row.name = name
  else if (row.kind === 'take') row.settings = { ...row.settings, as: name }
  else row[row.kind === 'forEach' ? 'as' : 'value'] = name
}

/** The name by which the rest of the task knows a row. */
export function knownName(row: Renamed): string {
  return row.usedAs ?? typedName(row).trim()
}

/** What the scenarios of a task share. */
function sharedParts({
  headers,
  auth,
  transport,
  code,
  checks,
  thresholds,
  vars,
  draw,
  monitors,
}: NamedForm): object[] {
  return [headers, auth, transport, code, checks, thresholds, vars, draw, monitors]
}

/** All other parts with texts. */
function ownParts(form: NamedForm, workload: Workload): object[] {
  const { headers, auth, transport, code, checks, thresholds, vars, draw, steps, flow } = workload
  const settings = workload === form ? [] : [headers, auth ?? {}, transport ?? {}, code, checks, thresholds, vars, draw]
  return [...settings, steps, allNodes(flow)]
}

/** The extractions and the parts of the flow that give `{{step.…}}` a value. */
export function providersIn({ steps, flow }: Workload): (ExtractRow | FlowNode)[] {
  const nodes = allNodes(flow).filter(({ kind }) => /^(?:set|count|take|forEach)$/.test(kind))
  return [...steps.flatMap(({ extract }) => extract), ...nodes]
}

/** Whether no value of another group has a name, so that code which asks all scopes for it means this group. */
function isOnlyOne(form: NamedForm, parts: readonly object[], group: Group, name: string): boolean {
  if (group === 'draw' || group === 'data') return true
  const owners = [form, ...form.scenarios]
  const has = (rows: readonly Renamed[]): boolean => rows.some((row) => knownName(row) === name)
  const sets = new RegExp(
    String.raw`\b(?:pm\.(\w+)\.set|postman\.setEnvironmentVariable)\(\s*['"\x60]${RegExp.escape(name)}['"\x60]`,
    'g',
  )
  const own = group === 'vars' ? 'collectionVariables' : 'environment'
  const isSetElsewhere = (text: string): boolean =>
    text.matchAll(sets).some(([, scope = 'environment']) => scope !== own && scope !== 'variables')
  const isOther = {
    vars: group !== 'vars' && owners.some(({ vars }) => has(vars)),
    env: group !== 'env' && has(form.env),
    step: group !== 'step' && workloadsOf(form).some((one) => has(providersIn(one))),
    column: form.data.some(({ columns }) => columns.includes(name)),
    initial: owners.some(({ code }) => Object.values(code.variables ?? {}).some(has)),
    set: usesIn(parts, (text, _, isScript) => (isScript && isSetElsewhere(text) ? '' : text)).length > 0,
  }
  return !Object.values(isOther).includes(true)
}

function usesOf(form: NamedForm, parts: readonly object[], group: Group, name: string): Use[] {
  return valueUses(parts, group, name, isOnlyOne(form, parts, group, name))
}

/** Whether code asks all scopes for a value that is used, and would find one of another group under its new name. */
function mergesInCode(form: NamedForm, parts: readonly object[], group: Group, from: string, to: string): boolean {
  const renamed = (name: string, asksAll: boolean): string =>
    JSON.stringify(valueUses(parts, group, name, asksAll).map((use) => use.renamed('')))
  const isAsked = (name: string): boolean => renamed(name, true) !== renamed(name, false)
  return !isOnlyOne(form, parts, group, to) && usesOf(form, parts, group, from).length > 0 && [from, to].some(isAsked)
}

function apply(uses: readonly Use[], to: string): void {
  for (const { holder, key, renamed } of uses) Reflect.set(holder, key, renamed(to))
}

/** A row of `vars`, `draw`, `env` or `data`. @param owner the task, or the scenario that has the row. */
export function valueNaming(form: NamedForm, owner: Workload, group: Exclude<Group, 'step'>, row: Renamed): Naming {
  const rowsOf = (one: Workload): Renamed[] => (one as Partial<NamedForm>)[group] ?? []
  const others = [form, ...form.scenarios].flatMap(rowsOf).filter((one) => one !== row)
  const everywhere = [...sharedParts(form), ...workloadsOf(form).flatMap((one) => ownParts(form, one))]
  return {
    isValid: (name) => isVariableName(name) && !(group === 'data' && /^(?:vars|env|step|draw)$/.test(name)),
    isTaken: (name) => rowsOf(owner).some((one) => one !== row && knownName(one) === name),
    isInUse: (name) =>
      others.some((one) => knownName(one) === name) || usesOf(form, everywhere, group, name).length > 0,
    merges(from, to) {
      const rowIn = (one: Workload, name: string): Renamed | undefined =>
        [...rowsOf(one), ...rowsOf(form)].find((seen) => knownName(seen) === name)
      const isShared = usesOf(form, sharedParts(form), group, from).length > 0
      return workloadsOf(form).some((one) => {
        if (!isShared && rowIn(one, from) !== row) return false
        const parts = [...sharedParts(form), ...ownParts(form, one)]
        const isUsed = (name: string): boolean => usesOf(form, parts, group, name).length > 0
        const other = rowIn(one, to)
        if (other === undefined) return mergesInCode(form, parts, group, from, to)
        // A row that nothing uses, such as a new one, overrides the value of the task on purpose.
        return isUsed(from) && (isUsed(to) || rowsOf(one).includes(other))
      })
    },
    move(from, to) {
      const twins = others.filter((one) => knownName(one) === from)
      // A shared part can have only one name for the values of all scenarios, so these get it together.
      if (usesOf(form, sharedParts(form), group, from).length > 0) {
        apply(usesOf(form, everywhere, group, from), to)
        for (const twin of twins) setName(twin, to)
        return
      }
      const seeing = workloadsOf(form).filter(
        (one) => one === owner || (owner === form && !rowsOf(one).some((own) => twins.includes(own))),
      )
      apply(
        usesOf(
          form,
          seeing.flatMap((one) => ownParts(form, one)),
          group,
          from,
        ),
        to,
      )
    },
  }
}

/** An extraction, or a part of the flow that gives a value. */
export function stepValueNaming(form: NamedForm, workload: Workload, row: ExtractRow | FlowNode): Naming {
  const siblings = workload.steps.find(({ extract }) => extract.includes(row as ExtractRow))?.extract ?? []
  const named = (one: Workload, name: string): (ExtractRow | FlowNode)[] =>
    providersIn(one).filter((other) => other !== row && knownName(other) === name)
  const everywhere = (within: Workload[]): object[] => [
    ...sharedParts(form),
    ...within.flatMap((one) => ownParts(form, one)),
  ]
  return {
    isValid: (name) => isVariableName(fieldOwner(name)) && /^[\w-]+(?:\.[\w-]+)*$/.test(name),
    isTaken: (name) => siblings.some((one) => one !== row && knownName(one) === name),
    isInUse: (name) =>
      named(workload, name).length > 0 ||
      usesOf(form, everywhere([workload]), 'step', name).length > 0 ||
      [form, workload].some(({ thresholds }) => thresholds.some(({ metric }) => metric.startsWith(`${name}: `))),
    merges(from, to) {
      const [parts, others] = [everywhere([workload]), named(workload, to)]
      if (others.length === 0) return mergesInCode(form, parts, 'step', from, to)
      const count = (within: object[], name: string): number => usesOf(form, within, 'step', name).length
      if (count(parts, from) === 0) return false
      // Places may share a name if each use still gets its value from the same one.
      const reached = partsReached(workload, row, others)
      return reached === null || count(reached, to) > 0 || count(reached, from) < count(parts, from)
    },
    move(from, to) {
      const isShared = usesOf(form, sharedParts(form), 'step', from).length > 0
      const within = isShared ? workloadsOf(form) : [workload]
      const twins = within.flatMap((one) => named(one, from))
      const reached = twins.length === 0 || isShared ? null : partsReached(workload, row, twins)
      const uses = usesOf(form, reached ?? everywhere(within), 'step', from)
      // If a use can get its value from several places, these stay one value.
      const renamed = reached === null && uses.length > 0 ? [row, ...twins] : [row]
      apply(uses, to)
      for (const one of renamed) {
        const extract = within
          .flatMap(({ steps }) => steps)
          .find((step) => step.extract.includes(one as ExtractRow))?.extract
        if (extract !== undefined) renameInThresholds(thresholdsOfValue(form, one as ExtractRow, from), from, to)
        for (const field of extract ?? [])
          if (field !== one && field.name.startsWith(`${from}.`)) field.name = to + field.name.slice(from.length)
        if (one !== row) setName(one, to)
      }
    },
  }
}

/** The parts that get a value from one of several places with its name. Null if the way through the flow decides that. */
function partsReached({ flow, steps, stepOrder }: Workload, row: Renamed, twins: readonly Renamed[]): object[] | null {
  const partsOf = (nodes: FlowNode[]): object[] => nodes.map((node) => steps[node.step] ?? node)
  if ('kind' in row && row.kind === 'forEach') return partsOf(nodesIn(row.children))
  const always = (node: FlowNode): FlowNode[] =>
    node.children.flatMap((child) => (child.kind === 'transaction' ? always(child) : child))
  const certain = SECTIONS.filter((section) => section !== 'refresh').flatMap((section) => always(flow[section]))
  const nodes = allNodes(flow)
  const placesOf = (one: Renamed): FlowNode[] =>
    nodes.filter((node) => node === one || steps[node.step]?.extract.includes(one as ExtractRow))
  const places = [row, ...twins].map(placesOf)
  if (stepOrder === 'weighted' || places.some((all) => all.length !== 1 || !certain.includes(all[0]!))) return null
  const [start = 0, ...others] = places.map(([node]) => nodes.indexOf(node!))
  const end = Math.min(nodes.length, ...others.filter((index) => index > start))
  const [own, next] = [steps[nodes[start]!.step], steps[nodes[end]?.step ?? -1]]
  // A step extracts between its request and its script `after`.
  const after = own && {
    get after() {
      return own.after
    },
    set after(code) {
      own.after = code!
    },
  }
  return [
    ...(after ? [after] : []),
    ...partsOf(nodes.slice(start + 1, end)),
    ...(next ? [next.request, next.auth ?? {}] : partsOf(nodes.slice(end, end + 1))),
  ]
}
