import { useRouter } from 'vue-router'
import { useBridge } from '../stores/bridge.ts'
import type { Imported, ScriptInput } from '../../../shared/contract/contract.ts'
import { copiedCommand } from '../../../shared/imports/copied-command.ts'
import type { FileBeside } from '../../../shared/imports/data-files.ts'
import { isForeignPlan } from '../../../shared/imports/foreign-plan.ts'
import { isK6Script } from '../../../shared/imports/k6-script.ts'
import { isPostmanEnvironmentText } from '../../../shared/imports/postman-environment.ts'
import { hasResponses } from '../../../shared/imports/recording-filter.ts'
import { asksForServer, asksForValue } from '../../../shared/imports/reasons.ts'
import { asAppError, AppError } from '../../../shared/errors.ts'
import { defaultTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import { readTaskUrl } from '../../../shared/task/request/target-url.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks, type Pasted } from '../stores/tasks.ts'
import { useText } from '../locales/use-text.ts'
import { readClipboard } from './export-text.ts'
import { propertiesOfImport, withProperties, withPropertyLines } from './import-properties.ts'
import { withFiles, withStartsOf } from './with-files.ts'
import { useOpening } from '../stores/opening.ts'
import { usePostmanFiles } from '../stores/postman-files.ts'
import { taskOfImport } from './reimport.ts'
import { unreadScriptTask } from '../../../shared/task/schema/unread-script.ts'

export function isCommand(text: string): boolean {
  return copiedCommand(text) !== null
}

/** Returns null for a text in no known format. Rethrows any other error. */
function nullIfUnknownFormat(error: unknown): null {
  if (error instanceof AppError && error.problems[0]?.path === 'format') return null
  throw error
}

/**
 * Returns true for a text that does not belong in a single-line field: a command, an export of another program, or a
 * task file.
 */
export function isImportable(text: string): boolean {
  return (
    isCommand(text) ||
    isK6Script(text) ||
    isForeignPlan(text) ||
    /^\s*(?:\{\s*"|\[\s*\{)/.test(text) ||
    /^(?:[ \t\r]*(?:#[^\n]*)?\n)*[ \t]*schema[ \t]*:[ \t]*['"]?stampede\./.test(text) ||
    /^\s*['"]?(?:openapi|swagger)['"]?\s*:/.test(text) ||
    /^\s*(?:GET|POST|PUT|PATCH|DELETE|HEAD|OPTIONS)\s+https?:\/\//.test(text)
  )
}

export interface Source {
  /** Data files that were opened with the text. */
  beside?: readonly FileBeside[]
  file?: File | undefined
  /** Where the file is. Only the desktop app knows that. */
  path?: string | undefined
  /** If it is aborted, nothing is opened. */
  signal?: AbortSignal
  /** The Postman environments that were opened with the text. Default: those that wait for a collection. */
  environments?: string[]
  /** See {@link Pasted.properties}. */
  properties?: string
}

export function hasChoice({ requests = [], servers = [], namedEnvironments = [] }: Imported): boolean {
  return requests.length > 1 || servers.length > 1 || namedEnvironments.length > 0
}

export function lacksServer({ skipped }: Imported): boolean {
  return skipped.some(({ sentence }) => asksForServer(sentence))
}

/** Adds the path of an OpenAPI server that has no host, such as `/v1`, to an address without a path. */
export function withBasePath(address: string, { format, skipped }: Imported): string {
  const path = skipped.find(({ sentence }) => asksForServer(sentence))?.what ?? ''
  const isBare = /^https?:\/\/[^/?#]+\/?$/i.test(address)
  return format === 'openapi' && path.startsWith('/') && isBare ? address.replace(/\/?$/, '') + path : address
}

const takesEnvironments = ({ format }: Imported): boolean => format === 'postman' || format === 'postman-yaml'

/** Whether the user can add what the file lacks: its server, or the values of an environment. */
export function lacksParts(imported: Imported): boolean {
  return imported.skipped.some(
    ({ sentence }) => asksForServer(sentence) || (takesEnvironments(imported) && asksForValue(sentence)),
  )
}

/** Whether a collection lacks values that an exported environment would bring. */
export function lacksEnvironment(imported: Imported): boolean {
  return takesEnvironments(imported) && lacksParts(imported)
}

/**
 * Opens a URL, a cURL command or the text of a file (k6 script, HAR, OpenAPI, Postman, JMeter, vegeta, task) as a new
 * task in the editor, which lists what was imported.
 */
export function usePaste(): {
  fromClipboard: () => Promise<void>
  openText: (text: string, from?: Source) => Promise<boolean>
  openScript: (script: ScriptInput, signal?: AbortSignal) => Promise<void>
  parseText: (text: string) => Promise<Pasted | null>
  /** @param mayExist asks whether it updates the task with its name. */
  open: (parsed: Pasted, mayExist: boolean) => Promise<void>
} {
  const [tasks, notices, router, opening] = [useTasks(), useNotices(), useRouter(), useOpening()]
  const { parseText, readScript } = useParsing()
  const { t } = useText()
  const asksForProperty = usePropertyQuestion(openText)

  async function openScript(script: ScriptInput, signal?: AbortSignal): Promise<void> {
    const parsed = await readScript(script)
    signal?.throwIfAborted()
    await open(parsed, true)
  }

  async function openText(text: string, from: Source = {}): Promise<boolean> {
    const { beside = [], file, signal } = from
    const parsed = await parseText(text, from).catch((error: unknown) => {
      if (signal?.aborted === true || !asksForProperty(error, text, from)) throw error
    })
    signal?.throwIfAborted()
    if (parsed === undefined) return true
    if (parsed === null) return isPostmanEnvironmentText(text)
    if (file !== undefined && parsed.format === 'har' && hasResponses(text)) parsed.recording = file
    // All pasted scripts have the same name, so it does not identify a task.
    await open(beside.length === 0 ? parsed : withFiles(parsed, beside), !isK6Script(text))
    return true
  }

  async function open(parsed: Pasted, mayExist: boolean): Promise<void> {
    if (mayExist && !tasks.loaded) await tasks.load()
    const known = tasks.rows.map((row) => row.task)
    const task = mayExist ? taskOfImport(parsed, known) : undefined
    if (task !== undefined) return void (opening.repeated = [...opening.repeated, { imported: parsed, task }])
    tasks.pasted = parsed
    await router.push({ name: 'new-task' })
  }

  async function fromClipboard(): Promise<void> {
    const text = await readClipboard()
    if (text === null) {
      notices.show({ level: 'info', text: t('tasks.clipboard') })
      await router.push({ name: 'new-task' })
      return
    }
    try {
      if (!(await openText(text))) notices.show({ level: 'info', text: t('tasks.notCurl') }, 6000)
    } catch (error) {
      notices.showError(error)
    }
  }

  return { fromClipboard, openText, openScript, parseText, open }
}

/** Returns a function that asks for the property without which an import was refused. It returns false for other errors. */
function usePropertyQuestion(
  openText: (text: string, from: Source) => Promise<boolean>,
): (error: unknown, text: string, from: Source) => boolean {
  const [opening, { messageText, fieldText }] = [useOpening(), useText()]
  return (error, text, { signal: _, ...from }) => {
    const refusal = asAppError(error)
    const hint = (refusal.problems[0] ?? refusal).messages?.['hint']
    if (hint?.key !== 'jmeter.giveLoad') return false
    const apply = (properties: string): Promise<string> =>
      openText(text, { ...from, properties }).then(
        () => '',
        (cause: unknown) => messageText(asAppError(cause)),
      )
    const lines = withPropertyLines(from.properties ?? '', [String(hint.params['name'])])
    const reason = fieldText(refusal.problems[0] ?? refusal, 'message')
    opening.properties = [...opening.properties, { text: lines, reason, apply }]
    return true
  }
}

/** Converts texts and scripts to tasks, without opening them. */
function useParsing() {
  const [postman, notices, bridge] = [usePostmanFiles(), useNotices(), useBridge()]
  const { t } = useText()

  /** Returns null if there is nothing to open in the text. Throws AppError `bad-input` if its content is invalid. */
  async function parseText(text: string, from: Source = {}): Promise<Pasted | null> {
    const { beside = [], path, properties, environments = isCommand(text) ? [] : postman.waiting } = from
    if (text.trim() === '') return null
    const read = /\s/.test(text.trim()) || /^[{[]/.test(text.trim()) ? null : readTaskUrl(text.trim())
    if (read?.ok === true) return { spec: defaultTaskSpec(read.url), taken: [], skipped: [] }
    if (isPostmanEnvironmentText(text)) return withEnvironments(from.environments ?? [text])
    if (isK6Script(text)) return readScript({ script: { file: 'script.js', modules: { 'script.js': text } } })
    const known = { ...(environments.length > 0 && { environments }), ...(path !== undefined && { path }) }
    const imported = await bridge
      .invoke('import.parse', {
        format: 'auto',
        text,
        chains: {},
        ...known,
        ...withProperties(known.environments, properties),
        ...withStartsOf(beside),
      })
      .catch(nullIfUnknownFormat)
    if (imported === null) return null
    postman.waiting = postman.waiting.filter((one) => !environments.includes(one))
    const mayChange = hasChoice(imported) || lacksParts(imported) || propertiesOfImport(imported).length > 0
    return mayChange || imported.format === 'postman' || imported.format === 'openapi'
      ? { ...imported, text, ...known, ...(properties !== undefined && { properties }) }
      : imported
  }

  /** Imports the collection that is shown again with Postman environments, or else keeps them for the next. */
  async function withEnvironments(opened: string[]): Promise<Pasted | null> {
    const { format, text, environments, beside = [] } = postman.shown ?? {}
    if (format === 'postman' && text !== undefined)
      return parseText(text, { beside, environments: postman.add(opened, environments) })
    postman.waiting = postman.add(opened, postman.waiting)
    notices.show({ level: 'info', text: t('drop.environment') }, 8000)
    return null
  }

  /** A script with errors is opened too, because the editor shows the errors next to its source. */
  async function readScript(input: ScriptInput): Promise<Pasted> {
    try {
      return await bridge.invoke('import.script', input)
    } catch (error) {
      if (!(error instanceof AppError) || error.problems.length === 0) throw error
      return { spec: unreadScriptTask(input.script), whole: true, taken: [], skipped: [] }
    }
  }

  return { parseText, readScript }
}
