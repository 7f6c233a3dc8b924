import { useRouter } from 'vue-router'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { hasDraft } from '../stores/draft-key.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import { refusedHost, useAllowHost } from './use-allow-host.ts'
import type { Run } from '../../../shared/results/run.ts'
import { useEnvironments } from '../stores/environments.ts'
import { variantOf } from '../../../shared/task/load/load-variant.ts'
import type { RunChoice } from '../../../shared/contract/contract.ts'
import { wasKeptHere } from '../../../shared/results/views/run-placement.ts'
import { useHasChanged } from './use-restore-task.ts'

type Choice = { environment?: string } & RunChoice

interface Startable {
  id: string
  url: string
}

/**
 * Starts tasks. A notification asks first if a task has changes that are not saved, or if a public host is not allowed
 * yet.
 */
export function useStart() {
  const [tasks, notices, router] = [useTasks(), useNotices(), useRouter()]
  const askToAllow = useAllowHost()
  const askAboutDraft = useDraftQuestion()

  /** Starts a task and opens its run. @param choice default: the selected environment. */
  async function start(taskId: string, url: string, choice?: Choice): Promise<void> {
    if (hasDraft(taskId)) askAboutDraft(taskId, () => startSaved(taskId, url, choice))
    else await startSaved(taskId, url, choice)
  }

  async function startSaved(taskId: string, url: string, choice?: Choice): Promise<void> {
    try {
      await router.push({ name: 'run', params: { id: await tasks.start(taskId, choice) } })
    } catch (error) {
      reportFailures([{ url, refusal: asAppError(error), again: () => startSaved(taskId, url, choice) }])
    }
  }

  /**
   * Starts several tasks at the same time, each as its own run. If one cannot start, the reason is shown and the others
   * start anyway.
   */
  async function startTogether(wanted: readonly Startable[]): Promise<void> {
    const edited = wanted.filter(({ id }) => hasDraft(id))
    for (const one of edited) askAboutDraft(one.id, () => startAllSaved([one]))
    await startAllSaved(wanted.filter((one) => !edited.includes(one)))
  }

  async function startAllSaved(wanted: readonly Startable[]): Promise<void> {
    const outcomes = await Promise.allSettled(wanted.map(({ id }) => tasks.start(id)))
    reportFailures(
      wanted.flatMap((one, i) => {
        const outcome = outcomes[i]
        return outcome?.status === 'rejected'
          ? [{ url: one.url, refusal: asAppError(outcome.reason), again: () => startAllSaved([one]) }]
          : []
      }),
    )
  }

  /** Shows why tasks did not start. Asks for permission only once per host, however many tasks use it. */
  function reportFailures(refused: readonly { url: string; refusal: AppError; again: () => Promise<void> }[]): void {
    const byHost = Map.groupBy(refused, ({ url, refusal }) =>
      refusal.code === 'target-not-allowed' ? refusedHost(refusal, url) : null,
    )
    for (const [host, group] of byHost) {
      if (host === null) for (const { refusal } of group) notices.showError(refusal)
      else askToAllow({ host, refusal: group[0]!.refusal, again: () => Promise.all(group.map(({ again }) => again())) })
    }
  }

  return { start, startTogether }
}

/**
 * The environment in which a run is repeated; empty for none. A start that has ended before a master opened it has left
 * no record of its own, so it takes the one that was chosen last.
 */
export function rerunEnvironment({ environment, preparation, headline }: Run): string {
  return environment ?? (preparation === undefined && headline === null ? useEnvironments().selected : '')
}

/**
 * Returns the function that repeats a run, by default in its own environment; an empty name is none. A command can have run the file of a project with `--target`, which the file
 * does not remember. So if the load would now go elsewhere in the same environment, a notification asks first.
 */
export function useRerun(): (run: Run, changes?: { environment?: string; onThisMachine?: true }) => Promise<void> {
  const [{ start }, tasks, notices, bridge] = [useStart(), useTasks(), useNotices(), useBridge()]
  const [{ t }, hasChanged] = [useText(), useHasChanged()]
  return async (
    earlier,
    { environment: name = rerunEnvironment(earlier), onThisMachine = wasKeptHere(earlier) } = {},
  ) => {
    const { taskId: id, spec, servers: before = [], environment } = earlier
    const choice = {
      ...(name ? { environment: name } : {}),
      ...variantOf(spec),
      ...(onThisMachine && { onThisMachine }),
    }
    const run = async (): Promise<void> => {
      // If the task cannot be read, the start says why.
      const isChanged = await hasChanged(earlier).catch(() => false)
      if (isChanged) notices.show({ level: 'info', text: t('tasks.changedSince') }, UNDO_MS)
      await start(id, spec.request.url, choice)
    }
    const isFile = tasks.rows.some(({ task }) => task.id === id && task.file !== undefined)
    if (!isFile || before.length === 0 || environment !== choice.environment) return run()
    // The start reports why a task cannot be prepared.
    const prepared = await bridge.invoke('task.prepare', { id, ...choice }).catch(() => null)
    const servers = [...(prepared?.servers ?? []), ...(prepared?.codeServers ?? [])]
    const added = servers.filter((server) => !before.includes(server))
    // A script or code can name addresses that it never uses.
    const mayBeUnused = spec.script !== undefined || added.every((server) => prepared?.codeServers?.includes(server))
    if (added.length === 0 || (mayBeUnused && before.every((server) => servers.includes(server)))) return run()
    const text = t('tasks.otherServers', { before: before.join(', '), servers: servers.join(', ') })
    notices.show({ level: 'warn', text, action: { label: t('tasks.runThere'), run: () => void run() } }, UNDO_MS)
  }
}

/** Returns a function that says why a task was not started, and offers to run it as it was last saved. */
function useDraftQuestion(): (taskId: string, startSaved: () => Promise<void>) => void {
  const [tasks, notices] = [useTasks(), useNotices()]
  const { t } = useText()
  return (taskId, startSaved) => {
    const name = tasks.rows.find(({ task }) => task.id === taskId)?.task.spec.name ?? taskId
    const action = { label: t('tasks.runSaved'), run: () => void startSaved() }
    notices.show({ level: 'warn', text: t('tasks.hasDraft', { name }), action }, UNDO_MS)
  }
}
