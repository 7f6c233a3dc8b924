import { onScopeDispose, provide } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { MASK, renamedMask } from '../../../../shared/task/masking.ts'
import { renameInThresholds } from '../checks/threshold-form.ts'
import { codeFor, scriptText, type CodeForm, type ScriptHolder } from '../code/code-form.ts'
import { usedTwice, waitingRows, type NamedForm } from './name-lists.ts'
import { RENAME } from '../fields/use-rename.ts'
import { limitNames } from '../load/rate-limit-form.ts'
import { replaceAwaited } from '../scenarios/scenario-form.ts'
import { allNodes, stepName } from '../steps/flow-form.ts'
import type { StepForm } from '../steps/step-form.ts'
import {
  knownName,
  providersIn,
  setName,
  stepValueNaming,
  typedName,
  valueNaming,
  workloadsOf,
  type Naming,
  type Renamed,
  type Workload,
} from './named-values.ts'
import { usesIn } from './value-uses.ts'
import { renameInTolerances } from '../checks/tolerance-form.ts'

/**
 * Renames a row of the form together with its uses, key by key. On its way a name can be empty, taken, or one that other
 * texts use. The uses then keep the last name that was the row's alone, and the row remembers it in `usedAs`.
 */

/** A name is final when its field is left, or when a click has removed the row that had it too. */
export function provideRenaming(form: NamedForm): void {
  provide(RENAME, (row, typed) => rename(form, row as Renamed, typed))
  const ending = new AbortController()
  for (const type of ['focusout', 'click']) addEventListener(type, () => settleNames(form), { signal: ending.signal })
  onScopeDispose(() => ending.abort())
}

export function rename(form: NamedForm, row: Renamed, typed: string): void {
  const naming = namingOf(form, row)
  if (naming !== null) row.usedAs = knownName(row) || (naming.fallback ?? '')
  setName(row, typed)
  if (naming !== null) follow(row, naming, false)
}

/** To be called when the user has ended typing. */
export function settleNames(form: NamedForm): void {
  const ofWorkloads = workloadsOf(form).flatMap((one) => [
    ...one.steps,
    ...allNodes(one.flow),
    ...one.steps.flatMap(({ extract }) => extract),
  ])
  const ofOwners = [form, ...form.scenarios].flatMap(({ vars, draw }) => [...vars, ...draw])
  const rows: Renamed[] = [
    ...form.scenarios,
    ...form.env,
    ...form.data,
    ...form.rateLimits,
    ...ofOwners,
    ...ofWorkloads,
  ]
  for (const row of rows.filter(({ usedAs }) => usedAs !== undefined)) follow(row, namingOf(form, row)!, true)
}

/** Reports each row that waits with its uses, because they would mix with those of another value. */
export function mergingNames(form: NamedForm): Problem[] {
  return waitingRows(form).flatMap(([row, path]) => {
    const [naming, from, to] = [namingOf(form, row), knownName(row), typedName(row).trim()]
    if (naming === null || [from, to].some((name) => !naming.isValid(name) || naming.isTaken(name))) return []
    return naming.merges?.(from, to) === true ? usedTwice(path, to) : []
  })
}

function follow(row: Renamed, naming: Naming, isFinal: boolean): void {
  const [from, to] = [row.usedAs!, typedName(row).trim() || (naming.fallback ?? '')]
  if (to !== from) {
    if (!naming.isValid(to) || naming.isTaken(to) || (!isFinal && naming.isInUse(to))) return
    // The uses of a name that another row has are those of that row.
    if (naming.isValid(from) && !naming.isTaken(from)) {
      if (naming.merges?.(from, to) === true) return
      naming.move(from, to)
    }
  }
  delete row.usedAs
}

/** Null for a row that nothing can use. */
function namingOf(form: NamedForm, row: Renamed): Naming | null {
  const isIn = (rows: readonly object[]): boolean => rows.includes(row)
  if (isIn(form.scenarios)) return scenarioNaming(form, row)
  if (isIn(form.rateLimits)) return limitNaming(form, row)
  if (isIn(form.data)) return valueNaming(form, form, 'data', row)
  if (isIn(form.env)) return secretNaming(form, row as NamedForm['env'][number])
  for (const owner of [form, ...form.scenarios]) {
    const group = (['vars', 'draw'] as const).find((one) => isIn(owner[one]))
    if (group !== undefined) return valueNaming(form, owner, group, row)
    const provider = providersIn(owner).find((one) => one === row)
    if (provider !== undefined) return stepValueNaming(form, owner, provider)
    if (isIn(owner.steps) || isIn(allNodes(owner.flow))) return partNaming(form, owner, row)
  }
  return null
}

function among(rows: readonly Renamed[], row: Renamed): Pick<Naming, 'isValid' | 'isTaken'> {
  return {
    isValid: (name) => name !== '',
    isTaken: (name) => rows.some((one) => one !== row && knownName(one) === name),
  }
}

function isJudged({ thresholds }: Workload, name: string): boolean {
  const rows = thresholds.map((row) => ({ ...row }))
  renameInThresholds(rows, name, `${name}?`)
  return rows.some(({ metric }, i) => metric !== thresholds[i]!.metric)
}

/** The screens have only a mask of a stored secret, so that must say which one it stands for. */
function secretNaming(form: NamedForm, row: NamedForm['env'][number]): Naming {
  const naming = valueNaming(form, form, 'env', row)
  return {
    ...naming,
    move(from, to) {
      naming.move(from, to)
      if (row.value === MASK) row.value = renamedMask(from)
      else if (row.value === renamedMask(to)) row.value = MASK
      const { empty = [], defaults = {} } = form.imported ?? {}
      if (empty.includes(from)) empty[empty.indexOf(from)] = to
      if (Object.hasOwn(defaults, from)) defaults[to] = defaults[from]!
      delete defaults[from]
    },
  }
}

function scenarioNaming(form: NamedForm, row: Renamed): Naming {
  return {
    ...among(form.scenarios, row),
    isInUse: (name) => isJudged(form, name),
    move(from, to) {
      renameInThresholds(form.thresholds, from, to)
      renameInTolerances(form.tolerances, from, to)
      replaceAwaited(form, from, [to])
    },
  }
}

function limitNaming(form: NamedForm, row: Renamed): Naming {
  const fields = workloadsOf(form).flatMap(({ steps, flow }) => [
    ...steps.map((step) => [step, 'rateLimit'] as const),
    ...allNodes(flow).flatMap((node) => (node.kind === 'rateLimit' ? [[node, 'value'] as const] : [])),
  ])
  const namesAt = ([holder, key]: (typeof fields)[number]): string[] => limitNames(Reflect.get(holder, key) as string)
  return {
    ...among(form.rateLimits, row),
    isValid: (name) => /^[^,]+$/.test(name),
    isInUse: (name) => fields.some((field) => namesAt(field).includes(name)),
    move(from, to) {
      for (const field of fields.filter((one) => namesAt(one).includes(from)))
        Reflect.set(
          field[0],
          field[1],
          namesAt(field)
            .map((name) => (name === from ? to : name))
            .join(', '),
        )
    },
  }
}

/** A step or a transaction. */
function partNaming(form: NamedForm, workload: Workload, row: Renamed): Naming {
  const { steps, flow, code, thresholds } = workload
  const step = steps.find((one) => one === row)
  return {
    ...among([...steps, ...allNodes(flow).filter(({ kind }) => kind === 'transaction')], row),
    ...(step && { fallback: stepName([], steps.indexOf(step)) }),
    isInUse: (name) => isJudged(workload, name),
    move(from, to) {
      renameInThresholds(thresholds, from, to)
      // A tolerance applies to the steps of that name in all scenarios.
      if (!workloadsOf(form).some((other) => other !== workload && other.steps.some(({ name }) => name === from)))
        renameInTolerances(form.tolerances, from, to)
      if (step?.postman !== undefined) keepNameForCode(step, from, codeFor(form, workload), steps)
      // The code of the task also serves the other scenarios, so it stays.
      else if (step !== undefined)
        for (const use of usesIn([code, steps], (text, _, isScript, name) =>
          isScript ? withNextStep(text, from, name) : text,
        ))
          Reflect.set(use.holder, use.key, use.renamed(to))
    },
  }
}

/** The code of an imported request may also compare its name with `pm.info.requestName`. */
function keepNameForCode({ postman }: StepForm, name: string, code: CodeForm, steps: readonly StepForm[]): void {
  const holders: ScriptHolder[] = [code, ...Object.values(code.groups ?? {}), ...steps]
  const scripts = holders.flatMap(({ shared, before, after }) => [shared, before, after])
  if (scripts.some((script) => scriptText(script).includes(name))) postman!.name ??= name
}

function withNextStep(text: string, former: string, name: string): string {
  return text.replaceAll(
    /(\bsetNextRequest\(\s*)(['"`])((?:\\.|(?!\2).)*)\2/g,
    (call, start: string, quote: string, written: string) =>
      written.replaceAll(/\\(.)/g, '$1') === former
        ? start + quote + name.replaceAll(/[\\'"`]/g, '\\$&') + quote
        : call,
  )
}
