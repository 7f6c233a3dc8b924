import type { Api } from '../../shared/contract/contract.ts'
import type { RecordingInput, RecordingView } from '../../shared/contract/recording.ts'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { masked } from '../../shared/task/secrets/mask-spec.ts'
import { readTargetUrl } from '../../shared/task/request/target-url.ts'
import { requireTaskSpec } from '../../shared/task/schema/task-schema.ts'
import type { Task, TaskSpec } from '../../shared/task/task.ts'
import type { ApiParts, CurrentRecording, Visit } from './parts.ts'

type RecordCommand = Extract<keyof Api, `record.${string}`>
type Parts = Pick<ApiParts, 'recordings' | 'tasks' | 'recording'> & Partial<Pick<ApiParts, 'knownEnvironments'>>

/** Minimum time between two events, ms. */
const EVENT_EVERY_MS = 250

/**
 * Commands that turn a recorded visit to a site into a task. A node has one recording at a time.
 * @param admit throws unless the user may send requests to the hosts of a task.
 * @param api the commands for tasks, including those that are files of a project.
 */
export function recordCommands(
  { recordings, tasks, recording, knownEnvironments }: Parts,
  admit: (spec: TaskSpec) => Promise<void>,
  api: () => Pick<Api, 'task.get' | 'task.update'>,
): Pick<Api, RecordCommand> {
  const { begin, discard, existing, changed, view } = recording
  const edit = (change: (visit: Visit) => void): RecordingView => {
    change(existing())
    return existing().view
  }
  const targetOf = async ({ into }: RecordingInput): Promise<Task | null> =>
    into === undefined ? null : api()['task.get']({ id: into.id })
  const save = async (spec: TaskSpec, target: Task | null, version = target?.version): Promise<Task> =>
    target === null ? masked(await tasks.create(spec)) : api()['task.update']({ id: target.id, version, spec })
  return {
    'record.start': async ({ url, insecure = false }) => {
      const target = readTargetUrl(url)
      if (!target.ok) throw new AppError('bad-input', target.message, { hint: target.hint })
      return begin(async () => {
        await admit(specFor([target.url]))
        return recordings.open(target.url, { insecure, changed })
      })
    },
    'record.read': ({ text, insecure = false }) => begin(() => recordings.read(text, { insecure, changed })),
    'record.get': async () => view(),
    'record.stop': async () => {
      const visit = existing()
      await visit.stop()
      return visit.view
    },
    'record.correlate': async (input) => {
      const visit = existing()
      await admit(specFor(visit.origins))
      visit.correlate(input)
      return visit.view
    },
    'record.choose': async ({ id, as }) => edit((visit) => visit.choose(id, as)),
    'record.check': async ({ id, isOn }) => edit((visit) => visit.switchCheck(id, isOn)),
    'record.step': async ({ step, isOn }) => edit((visit) => visit.switchStep(step, isOn)),
    'record.draft': async (change) => {
      existing().keepDraft(change)
      return {}
    },
    'record.accounts': async ({ text }) => edit((visit) => visit.setAccounts(text)),
    'record.preview': async (input) => {
      const [{ previewOfRecording }, stored] = await Promise.all([import('./recording-outcome.ts'), targetOf(input)])
      return previewOfRecording(existing(), input, stored?.spec ?? null, await knownEnvironments?.())
    },
    'record.save': async (input) => {
      const [{ outcomeOfRecording }, stored] = await Promise.all([import('./recording-outcome.ts'), targetOf(input)])
      const outcome = outcomeOfRecording(existing(), input, stored?.spec ?? null, await knownEnvironments?.())
      const task = await save(outcome.task, stored, input.into?.version)
      await discard()
      return task
    },
    'record.close': () => discard().then(() => ({})),
  }
}

/** Holds the current recording, and notifies the screens when it changes. */
export function currentRecording(publish: (view: RecordingView | null) => void): CurrentRecording {
  let current: Visit | null = null
  /** Pending while a new recording is being opened, so that no second one can start meanwhile. */
  let opening: Promise<Visit> | null = null
  const view = (): RecordingView | null => current?.view ?? null
  const changed = atIntervals(() => {
    if (opening === null) publish(view())
  })

  const begin = async (open: () => Promise<Visit>): Promise<RecordingView> => {
    if (opening !== null || current !== null)
      throw new AppError('conflict', msg('record.another'), { hint: msg('record.closeFirst') })
    opening = open().finally(() => (opening = null))
    current = await opening
    changed()
    return current.view
  }
  const discard = async (): Promise<void> => {
    await opening?.catch(() => undefined)
    const visit = current
    current = null
    changed()
    await visit?.close()
  }
  const existing = (): Visit => {
    if (current === null) throw new AppError('not-found', msg('record.none'), { hint: msg('record.startFirst') })
    return current
  }

  return { begin, discard, existing, changed, view }
}

/** Builds a dummy task with these URLs, so that `admit` can check whether their hosts are allowed. */
function specFor(urls: readonly string[]): TaskSpec {
  const steps = urls.map((url, i) => ({ name: String(i), request: { method: 'GET', url } }))
  return requireTaskSpec({ load: { connections: 1, requests: 1 }, steps })
}

/** Throttles `call` to once per `EVENT_EVERY_MS`. The last call is delayed, never dropped. */
function atIntervals(call: () => void): () => void {
  let last = -Infinity
  let timer: NodeJS.Timeout | null = null
  const callNow = (): void => {
    timer = null
    last = performance.now()
    call()
  }
  return () => {
    if (timer !== null) return
    const wait = last + EVENT_EVERY_MS - performance.now()
    if (wait <= 0) callNow()
    else timer = setTimeout(callNow, wait).unref()
  }
}
