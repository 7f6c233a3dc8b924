import { computed, onBeforeUnmount, reactive, ref, toRef, watch } from 'vue'
import { asAppError, type Problem } from '../../../shared/errors.ts'
import { isScriptName } from '../../../shared/imports/k6-script.ts'
import { FROM_OPTIONS, type ScriptSpec } from '../../../shared/task/script.ts'
import { chosenText } from '../../../shared/text-encoding.ts'
import { useBridge } from '../stores/bridge.ts'
import type { Draft } from './draft/draft.ts'
import { taskForm, type TaskForm } from './draft/task-form.ts'
import { createReads } from '../stores/reads.ts'
import { useEnvironments } from '../stores/environments.ts'

const READ_AFTER_MS = 700

/**
 * Analyses the editor's script when it is opened and after each change, to find its errors and to take the load,
 * thresholds and tags from its options.
 */
export function useScript(draft: Draft) {
  const [bridge, environments] = [useBridge(), useEnvironments()]
  const problems = ref<Problem[]>([])
  /** The settings from the script's options when they were last read. */
  let known: ScriptSettings | null = null
  let timer: ReturnType<typeof setTimeout> | undefined
  let last: Promise<void> = Promise.resolve()
  const reads = createReads()
  /** The script content that was last read, or is being read now. */
  let readText = ''
  const content = computed(() => (draft.form.script === null ? '' : contentOf(draft.form.script)))

  watch(content, readSoon)
  // A script can fail only because it lacks the variables of an environment.
  watch(toRef(environments, 'selected'), () => problems.value.length > 0 && (last = read(content.value)))
  onBeforeUnmount(() => clearTimeout(timer))

  function readSoon(): void {
    clearTimeout(timer)
    if (content.value !== readText) timer = setTimeout(() => void settled(), readText === '' ? 0 : READ_AFTER_MS)
  }

  /** Call this when another task has been loaded into the form. */
  function restart(): void {
    reads.outdate()
    last = Promise.resolve()
    ;[known, readText, problems.value] = [null, '', []]
    readSoon()
  }

  /** Reads the script if it has changed. Resolves when its problems are known. */
  async function settled(): Promise<void> {
    clearTimeout(timer)
    if (content.value !== readText) last = read(content.value)
    await last
  }

  async function read(text: string): Promise<void> {
    const isFirst = readText === ''
    readText = text
    const [{ script }, earlier] = [draft.form, last]
    if (script === null) return void (problems.value = [])
    // If `options` is missing, the script has never been read successfully. Once it is, its options replace every
    // setting that the user has not changed in the meantime.
    if (known === null && script.options === undefined) known = settingsOf(draft.form)
    const answer = bridge.invoke('import.script', { ...importInput(script, draft.id), ...environments.choice })
    await reads.read(
      // Changes are found by comparing with the first result, which may arrive later.
      answer.then((imported) => (known === null ? earlier.then(() => imported) : imported)),
      ({ spec, former }) => {
        const settings = settingsOf(taskForm(spec))
        // A script that failed when it was opened has no first result, so its stored options take that place.
        if (!isFirst && former !== undefined) known ??= settingsOf(taskForm(former))
        if (content.value === text) accept(withKept(spec.script!, script), settings)
        // The script was edited during the read. These settings are not applied, only compared with the next result.
        else known ??= settings
      },
      (error) => {
        if (content.value === text) problems.value = problemsOf(error)
      },
    )
  }

  function accept(script: ScriptSpec, settings: ScriptSettings): void {
    problems.value = []
    if (known !== null) {
      updateSettings(draft.form, known, settings)
      readText = contentOf(script)
      draft.form.script = script
    }
    known = settings
  }

  return reactive({ problems, restart, settled, ...scriptFiles(draft) })
}

function importInput({ file, modules, files, env, scenario }: ScriptSpec, id: string | null) {
  const script = { file, modules, ...(files && { files }), ...(env && { env }), ...(scenario && { scenario }) }
  return { script, ...(id === null ? {} : { id }) }
}

function withKept(read: ScriptSpec, { overridden }: ScriptSpec): ScriptSpec {
  return overridden === undefined ? read : { ...read, overridden }
}

function scriptFiles(draft: Draft) {
  /** Whether the script imports or opens files with these names. */
  function names(files: readonly File[]): boolean {
    const texts = Object.values(draft.form.script?.modules ?? {})
    return files.every(({ name }) => name !== draft.form.script?.file && texts.some((text) => text.includes(name)))
  }

  /** Adds files that the script imports or opens. */
  async function addFiles(added: readonly File[]): Promise<void> {
    const [modules, files]: Record<string, string>[] = [{}, {}]
    for (const file of added)
      if (isScriptName(file.name)) modules![file.name] = await chosenText(file)
      else files![file.name] = (await file.bytes()).toBase64()
    const { script } = draft.form
    if (script === null) return
    script.modules = { ...script.modules, ...modules }
    script.files = { ...script.files, ...files }
  }

  return { names, addFiles }
}

/** Serialises everything that the script's options depend on, so that changes can be detected. */
function contentOf({ modules, files = {}, env = {} }: ScriptSpec): string {
  return JSON.stringify([modules, env, Object.entries(files).map(([name, content]) => [name, content.length])])
}

export function problemsOf(error: unknown): Problem[] {
  const known = asAppError(error)
  if (known.problems.length > 0) return [...known.problems]
  const { message, hint, messages } = known
  return [{ path: '', message, ...(hint && { hint }), ...(messages && { messages }) }]
}

export type ScriptSettings = Pick<TaskForm, (typeof FROM_OPTIONS)[number]>

/** Copies the settings, so that later changes of the form do not affect them. */
export function settingsOf(form: ScriptSettings): ScriptSettings {
  return JSON.parse(JSON.stringify(Object.fromEntries(FROM_OPTIONS.map((key) => [key, form[key]])))) as ScriptSettings
}

/**
 * Updates the form after the script's options have changed. Settings that the user has changed in the form are kept.
 * @param before the settings from the previous options.
 */
export function updateSettings(form: ScriptSettings, before: ScriptSettings, now: ScriptSettings): void {
  const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b)
  const changed = FROM_OPTIONS.filter((key) => isSame(form[key], before[key]) && !isSame(now[key], before[key]))
  const copy = settingsOf(now)
  Object.assign(form, Object.fromEntries(changed.map((key) => [key, copy[key]])))
}
