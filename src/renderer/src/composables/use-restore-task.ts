import { useRouter } from 'vue-router'
import type { RestorePlan } from '../../../shared/contract/project.ts'
import { isSame } from '../../../shared/plain-input.ts'
import type { Run } from '../../../shared/results/run.ts'
import { searchIdOf } from '../../../shared/results/views/history-entries.ts'
import { variantName, variantOf } from '../../../shared/task/load/load-variant.ts'
import { MASK } from '../../../shared/task/masking.ts'
import { enabledSpec } from '../../../shared/task/scenarios/enabled-spec.ts'
import { hashesIn } from '../../../shared/task/stored/large-texts.ts'
import { withCommonHeaders } from '../../../shared/task/users/common-headers.ts'
import { useText } from '../locales/use-text.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useBridge } from '../stores/bridge.ts'
import { hasDraft } from '../stores/draft-key.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import { taskOfRun, type PresentTask, type TaskOfRun } from './task-of-run.ts'

/** A notification names no more places. */
const MAX_PATHS = 5

/** The runs of a capacity search have its loads and thresholds, not those of a task. */
export function canRestoreTask(run: Run): boolean {
  return searchIdOf(run) === undefined
}

/** Returns a function that tells whether the task of a run has been changed since. */
export function useHasChanged(): (run: Pick<Run, 'id'>) => Promise<boolean> {
  const [bridge, presentTask] = [useBridge(), usePresentTask()]
  return async ({ id }) => {
    const { run } = await bridge.invoke('run.get', { id })
    const present = canRestoreTask(run) && hashesIn(run.spec).length === 0 ? await presentTask(run) : null
    return present !== null && !isSame(taskOfRun(run.spec, present).spec, present.written)
  }
}

function usePresentTask(): (run: Run) => Promise<PresentTask | null> {
  const [bridge, tasks] = [useBridge(), useTasks()]
  return async ({ taskId: id, spec, environment }) => {
    const task = await tasks.get(id).catch((error: unknown) => {
      if (asAppError(error).code === 'not-found') return null
      throw error
    })
    if (task === null) return null
    const choice = { ...(environment !== undefined && { environment }), ...variantOf(spec) }
    // The environment may be gone, or the task may not be able to run at present.
    const prepared = await bridge.invoke('task.prepare', { id, ...choice, withSpec: true }).catch(() => null)
    return { written: task.spec, executed: prepared?.spec ?? withCommonHeaders(enabledSpec(task.spec)) }
  }
}

/** Returns the function that opens the task of a run as it was: as an edit of that task, or as a new one if it is gone. */
export function useRestoreTask(): (run: Pick<Run, 'id'>) => Promise<void> {
  const [bridge, tasks, notices, router] = [useBridge(), useTasks(), useNotices(), useRouter()]
  const { t, sentences, sentenceText } = useText()
  const presentTask = usePresentTask()

  function warnings({ spec, environment }: Run, result: TaskOfRun, plan: RestorePlan | null): string[] {
    const listed = (paths: string[]): string => paths.slice(0, MAX_PATHS).join(', ') + (paths[MAX_PATHS] ? ', …' : '')
    // Every file is named.
    const ofFiles = (['replaced', 'added', 'left'] as const).map(
      (kind) => plan !== null && plan[kind].length > 0 && t(`restore.${kind}`, { paths: plan[kind].join(', ') }),
    )
    return [
      ...ofFiles,
      result.missing.length > 0 && t('restore.missing', { paths: listed(result.missing) }),
      result.kept.length > 0 && t('restore.kept', { paths: listed(result.kept) }),
      result.varsOfRun.length > 0 && t('restore.vars', { paths: listed(result.varsOfRun) }),
      result.isLoadUnknown && t('restore.load', { name: sentenceText(variantName(variantOf(spec))) }),
      result.lacksDisabledBlocks && t('restore.blocks'),
      environment !== undefined && t('restore.environment', { name: environment }),
    ].filter((text) => text !== false)
  }

  async function restore(runId: string): Promise<void> {
    // Lists lack the large parts of a task.
    const { run } = await bridge.invoke('run.get', { id: runId })
    if (hashesIn(run.spec).length > 0)
      return void notices.show({ level: 'bad', text: t('restore.incomplete') }, UNDO_MS)
    const [id, present] = [run.taskId, await presentTask(run)]
    const result = taskOfRun(run.spec, present)
    const { spec, missing, kept, isLoadUnknown } = result
    const isUnchanged = isSame(spec, present?.written) && !hasDraft(id)
    const plan = isUnchanged ? null : await bridge.invoke('project.planRestore', { spec, ...(present && { id }) })
    if (!isUnchanged)
      tasks.pasted = { spec: plan?.spec ?? spec, whole: true, taken: [], skipped: [], ...(present && { updates: id }) }
    await router.push(present === null ? { name: 'new-task' } : { name: 'task', params: { id } })
    if (isUnchanged && missing.length + kept.length === 0 && !isLoadUnknown)
      return void notices.show({ level: 'info', text: t('restore.same') }, UNDO_MS)
    const done = isUnchanged ? [] : [t(present === null ? 'restore.new' : 'restore.done'), t('restore.disabled')]
    if (present !== null && JSON.stringify(spec).includes(MASK)) done.push(t('restore.secrets'))
    const notes = warnings(run, result, plan)
    // What the user has to check stays until it is dismissed.
    if (notes.length > 0) notices.show({ level: 'warn', text: sentences([...done, ...notes]) })
    else notices.show({ level: 'info', text: sentences(done) }, UNDO_MS)
  }

  return ({ id }) => restore(id).catch(notices.showError)
}
