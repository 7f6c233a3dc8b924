import { inject, provide, reactive, ref, type InjectionKey, type Ref } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'

/** The problems of the task, for the fields that show them. A path is the place of a field, such as `load.rate`. */
export interface FieldProblems {
  /** The problems to show at a path and at all paths below it. */
  problemsAt: (path: string) => Problem[]
  problemAt: (path: string) => Problem | undefined
  /** The warning of this very field. Unlike a problem, it is shown at once. */
  warningAt: (path: string) => Problem | undefined
  /** The warnings at a path and at all paths below it. */
  warningsAt: (path: string) => Problem[]
  /** Call this when the user leaves a field. From then on it shows its problems. */
  touch: (path: string) => void
  /** Call this when the menu of variables opens and closes. While it is open, unclosed braces are not reported. */
  choosing: (isOpen: boolean) => void
}

const KEY: InjectionKey<FieldProblems> = Symbol('field problems')

export function provideFieldProblems(fields: FieldProblems): void {
  provide(KEY, fields)
}

export function useFieldProblems(): FieldProblems {
  const fields = inject(KEY)
  if (fields === undefined) throw new Error('A field of the editor is used outside the editor.')
  return fields
}

/**
 * Decides which problems the fields show. A field shows its problems once the user has left it. After the first attempt
 * to run the task (`showAll`), all fields show theirs.
 * @param taskPath converts the path of a field in the selected request to its path in the task.
 * @param refused why the task could not be saved. These are always shown.
 */
export function createFieldProblems(
  problems: Readonly<Ref<readonly Problem[]>>,
  warnings: Readonly<Ref<readonly Problem[]>>,
  taskPath: (path: string) => string,
  refused: Readonly<Ref<readonly Problem[]>> = ref([]),
): FieldProblems & { showAll: Ref<boolean>; reset: () => void } {
  const touched = reactive(new Set<string>())
  const showAll = ref(false)
  const isChoosing = ref(false)

  function problemsAt(path: string): Problem[] {
    const place = taskPath(path)
    const shown = showAll.value || touched.has(place) ? problems.value : []
    return [...shown, ...refused.value].filter(
      (problem) =>
        isAt(problem, place) && !(isChoosing.value && problem.messages?.message?.key === 'variable.bracesOpen'),
    )
  }

  return {
    showAll,
    problemsAt,
    problemAt: (path) => problemsAt(path)[0],
    warningAt: (path) => warnings.value.find((warning) => warning.path === taskPath(path)),
    warningsAt: (path) => warnings.value.filter((warning) => isAt(warning, taskPath(path))),
    touch: (path) => {
      const place = taskPath(path)
      afterClick(() => touched.add(place))
    },
    choosing: (isOpen) => void (isChoosing.value = isOpen),
    reset: () => {
      touched.clear()
      showAll.value = false
    },
  }
}

function isAt({ path }: Problem, place: string): boolean {
  return path === place || path.startsWith(`${place}.`) || path.startsWith(`${place}[`)
}

/** Null while no mouse button is down. */
let delayedChanges: (() => void)[] | null = null

function applyDelayedChanges(): void {
  for (const change of delayedChanges ?? []) change()
  delayedChanges = null
}

if (typeof Window !== 'undefined') {
  addEventListener('mousedown', () => (delayedChanges ??= []), true)
  for (const type of ['mouseup', 'dragend', 'contextmenu', 'keydown']) addEventListener(type, applyDelayedChanges, true)
}

/** Delays a change of the layout while a mouse button is down. If its target moved away, the click would be lost. */
function afterClick(change: () => void): void {
  if (delayedChanges === null) change()
  else delayedChanges.push(change)
}
