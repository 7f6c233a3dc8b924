import { computed, ref, watch, watchEffect } from 'vue'
import type { Protocol } from '../../../../shared/task/protocol.ts'
import { joinPath } from '../../../../shared/plain-input.ts'
import type { TaskForm } from './task-form.ts'
import { codePartAt, createCodeSelection } from '../step-code/code-selection.ts'
import { protocolOfForm } from '../request/request-protocol.ts'

/** The pages of the editor, each with the task fields that it shows. */
const PAGES = {
  request: ['request', 'steps', 'checks', 'headers', 'stepOrder', 'flow'],
  load: ['load', 'thresholds', 'abortOnFail', 'tolerances', 'cookies', 'pacing', 'relogin', 'rateLimits'],
  data: ['data'],
  variables: ['vars', 'env', 'draw', 'tags'],
  sharedCode: ['code'],
  auth: ['auth'],
  transport: ['transport'],
  monitors: ['monitors', 'tracing'],
  yaml: [],
} as const satisfies Record<string, readonly string[]>

const OF_STREAM = ['request.expect', 'request.hold', 'request.maxSilence'] as const

/** The tabs of the selected step, each with the parts of the step that it shows. */
const TABS = {
  query: [],
  headers: ['request.headers', 'headers'],
  body: ['request.body', 'request.bodyBase64', 'request.bodyFile', 'request.form', 'request.multipart'],
  answer: ['request.stream', ...OF_STREAM],
  message: [
    'request.send',
    'request.sendHex',
    'request.sendBase64',
    'request.socketio',
    'request.close',
    'request.heartbeat',
    ...OF_STREAM,
  ],
  call: ['request.message', 'request.messagePause', 'request.proto', 'request.descriptor', ...OF_STREAM],
  checks: ['checks', 'extract', 'metrics'],
  code: ['before', 'after', 'groups', 'postman'],
  step: [
    'name',
    'thinkTime',
    'rateLimit',
    'weight',
    'onFailure',
    'retry',
    'once',
    'cleanup',
    'auth',
    'follow',
    'embedded',
  ],
} as const satisfies Record<string, readonly string[]>

export type PageName = keyof typeof PAGES
export type TabName = keyof typeof TABS

const REQUEST_TABS: Record<Protocol, readonly TabName[]> = {
  http: ['query', 'headers', 'body', 'checks', 'code', 'answer'],
  websocket: ['message', 'headers', 'checks', 'code'],
  tcp: ['message', 'checks'],
  grpc: ['call', 'headers', 'checks', 'code'],
}

export function pagesOf(protocol: Protocol): PageName[] {
  return (Object.keys(PAGES) as PageName[]).filter((page) => page !== 'auth' || protocol !== 'tcp')
}

/** @param stepwise whether the task has steps. */
export function tabsOf(protocol: Protocol, stepwise: boolean): TabName[] {
  return stepwise ? [...REQUEST_TABS[protocol], 'step'] : [...REQUEST_TABS[protocol]]
}

/** Returns the parts of the task that a page shows. */
export function pathsOfPage(page: PageName): readonly string[] {
  return PAGES[page]
}

/** Returns the parts of the task that a tab shows, for the step at an index. Without steps, the index is null. */
export function pathsOfTab(tab: TabName, step: number | null): string[] {
  const common = tab === 'checks' || tab === 'headers' ? [tab, `task.${tab}`] : []
  const own = TABS[tab].flatMap((path) => {
    if (path.startsWith('request')) return path
    return step === null ? [] : `steps[${String(step)}].${path}`
  })
  return [...own, ...common]
}

/** Returns the page that shows a part of the task. Null for the name, which is above the pages. */
export function pageOf(path: string): PageName | null {
  return (Object.keys(PAGES) as PageName[]).find((page) => PAGES[page].some((start) => isWithin(path, start))) ?? null
}

/** Returns the tab that shows a part of a step. Null for parts outside the tabs, such as the URL. */
export function tabOf(path: string, protocol: Protocol): TabName | null {
  const tabs = new Set([...tabsOf(protocol, true), ...tabsOf(protocol, false)])
  return [...tabs].find((tab) => TABS[tab].some((start) => isWithin(path, start))) ?? null
}

export function firstTab(protocol: Protocol, hasBody: boolean): TabName {
  if (protocol === 'http') return hasBody ? 'body' : 'headers'
  return REQUEST_TABS[protocol][0] ?? 'headers'
}

function isWithin(path: string, start: string): boolean {
  return path === start || path.startsWith(`${start}.`) || path.startsWith(`${start}[`)
}

/** The fields that always belong to a scenario. `auth` and `transport` may be inherited from the task instead. */
const OF_SCENARIO =
  /^(load|request|steps|stepOrder|flow|cookies|pacing|relogin|headers|checks|thresholds|abortOnFail)\b/

/** Manages the selected scenario and step, and the open page and tab of the editor. */
export function createSelection(form: TaskForm) {
  const selection = selectionIn(form)
  return { ...selection, ...fieldPaths(form, selection) }
}

function selectionIn(form: TaskForm) {
  /** Index of the selected scenario. */
  const place = ref(0)
  const scenario = computed(() => form.scenarios[place.value] ?? form.scenarios[0])
  /** The requests and the load to edit: those of the selected scenario, or of the task. */
  const workload = computed(() => scenario.value ?? form)
  /** The selected scenario's own authentication, or null if it inherits the task's. */
  const ownAuth = computed(() => scenario.value?.auth ?? null)
  const auth = computed(() => ownAuth.value ?? form.auth)
  const transport = computed(() => scenario.value?.transport ?? form.transport)
  /** Index of the selected step. */
  const selected = ref(0)
  const step = computed(() => workload.value.steps[selected.value] ?? workload.value.steps[0]!)
  const request = computed(() => step.value.request)
  const protocol = computed(() => protocolOfForm(request.value))
  const page = ref<PageName>('request')
  const tab = ref<TabName>('headers')

  const code = createCodeSelection()
  watch(selected, () => (code.codeSide.value = null), { flush: 'sync' })

  /** Counts the tasks that were loaded into the form. */
  const openings = ref(0)

  /** Shows the first scenario and step, when another task is loaded into the form. */
  function showFirst(): void {
    page.value = 'request'
    selectScenario(0)
    openings.value++
  }

  /** The names of the selection, until the next tick. */
  let names: (string | undefined)[] = []
  watchEffect(() => (names = [scenario.value?.name, step.value.name]))

  /** Stays on the same scenario and step, when Undo or a newer version has moved them. */
  function showAgain(): void {
    const indexOf = (list: { name: string }[], name: string | undefined, former: number): number => {
      const found = list[former]?.name === name ? former : list.findIndex((one) => one.name === name)
      return found >= 0 ? found : list[former] === undefined ? 0 : former
    }
    place.value = indexOf(form.scenarios, names[0], place.value)
    selected.value = indexOf(workload.value.steps, names[1], selected.value)
  }

  function selectScenario(index: number): void {
    place.value = form.scenarios[index] === undefined ? 0 : index
    selected.value = 0
    code.codeSide.value = null
    tab.value = firstTab(protocol.value, request.value.bodyKind !== 'text' || request.value.body !== '')
  }

  return {
    place,
    scenario,
    workload,
    ownAuth,
    auth,
    transport,
    selected,
    step,
    request,
    protocol,
    page,
    tab,
    openings,
    ...code,
    showFirst,
    showAgain,
    selectScenario,
  }
}

/** Maps a form field to its path in the task, and back. The path depends on the selected scenario and step. */
function fieldPaths(form: TaskForm, selection: ReturnType<typeof selectionIn>) {
  const { place, scenario, workload, ownAuth, selected, protocol, page, tab, codePart, selectScenario } = selection

  /**
   * Returns where a form field is stored in the task. For example, `request.url` becomes `steps[2].request.url` while
   * the third step is selected. A path that begins with `task.` always means the task itself, even if a scenario is
   * selected.
   */
  function taskPath(path: string): string {
    if (path.startsWith('task.')) return path.slice('task.'.length)
    const inWorkload =
      workload.value.stepwise && /^request\b/.test(path) ? `steps[${String(selected.value)}].${path}` : path
    if (scenario.value === undefined) return inWorkload
    const { name, transport: ownTransport } = scenario.value
    const isOwn =
      OF_SCENARIO.test(path) ||
      (ownAuth.value !== null && /^auth\b/.test(path)) ||
      (ownTransport !== null && /^transport\b/.test(path))
    return isOwn ? `${joinPath('scenarios', name.trim())}.${inWorkload}` : path
  }

  /**
   * Brings the field for a path in the task into view, by selecting its scenario, step, page and tab. Returns the path
   * that the field has in the form.
   */
  function reveal(taskPath: string): string {
    const path = revealScenario(taskPath)
    const [, index, field] = /^steps\[(\d+)\]\.(.*)$/.exec(path) ?? []
    if (index !== undefined) selected.value = Number(index)
    const inStep = field ?? path.replace(/^task\./, '')
    const shown = field === undefined ? pageOf(inStep) : 'request'
    if (shown !== null) page.value = shown
    if (shown === 'sharedCode') codePart.value = { key: codePartAt(inStep), isOwn: taskPath.startsWith('scenarios') }
    if (shown === 'request') tab.value = tabOf(inStep, protocol.value) ?? tab.value
    if (field === 'before' || field === 'after') selection.codeSide.value = field
    if (shown === 'sharedCode') return `task.${taskPath}`
    return field?.startsWith('request') === true ? field : path
  }

  /** Selects the scenario that a path points into, and returns the path relative to that scenario. */
  function revealScenario(path: string): string {
    const pathOf = (name: string): string => joinPath('scenarios', name.trim())
    const index = form.scenarios.findIndex(({ name }) => path === pathOf(name) || path.startsWith(`${pathOf(name)}.`))
    const found = form.scenarios[index]
    if (found === undefined) return form.scenarios.length > 0 && OF_SCENARIO.test(path) ? `task.${path}` : path
    if (index !== place.value) selectScenario(index)
    return path.slice(pathOf(found.name).length + 1) || 'scenario.name'
  }

  return { taskPath, reveal }
}
