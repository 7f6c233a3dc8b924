import type { Api, CapacityInput } from '../../shared/contract/contract.ts'
import { formatDuration } from '../../shared/duration.ts'
import { AppError } from '../../shared/errors.ts'
import { fileNameOf } from '../../shared/file-name.ts'
import { msg } from '../../shared/messages/en/capacity.ts'
import { searchKind, type CapacityView } from '../../shared/results/capacity.ts'
import { maskUrl } from '../../shared/task/masking.ts'
import { searchPlan, withLoads, type SearchPlan } from '../../shared/task/running/search-plan.ts'
import { isClosed } from '../../shared/task/load/load.ts'
import { mayStay } from '../../shared/task/steps/hold.ts'
import { writtenThresholds } from '../../shared/task/scenarios/enabled-spec.ts'
import { enabledSpec } from '../../shared/task/scenarios/enabled-spec.ts'
import { workloadsIn } from '../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { rateUnit } from '../../shared/task/steps/steps.ts'
import { userRowProblems } from '../../shared/task/users/row-problems.ts'
import { notesOnPlan, visitTexts } from '../../shared/capacity/answer.ts'
import { CapacitySearch, type SearchParts } from '../../shared/capacity/capacity-search.ts'
import { SEARCHES_SETTING, storedSearches } from '../../shared/capacity/stored-searches.ts'
import { countedIn } from '../../shared/capacity/level-result.ts'
import { preparationOf, type PreparedTask } from '../../shared/task/running/prepared-task.ts'
import type { ApiParts, Runner } from './parts.ts'
import { SearchRun, type SearchCommands } from './search-run.ts'
import { existing, prepareStored } from './task-commands.ts'
import { scaleOf } from '../../shared/task/load/scaled-load.ts'
import { mainRequest } from '../../shared/task/steps/main-request.ts'
import { msg as flowMsg } from '../../shared/messages/en/flow.ts'
import { momentsIn } from '../../shared/task/steps/with-others.ts'
import { withSearchPeak } from './search-peak.ts'

type CapacityCommand = Extract<keyof Api, `capacity.${string}`>

const KEPT = 20
const DEFAULT_HOLD_MS = 20_000
/** The run of a search waits at least this long for its first level, ms. */
const FIRST_LEVEL_WITHIN_MS = 15_000

/** Capacity search commands. A node runs one search at a time and stores the results in this machine's settings. */
export function capacityCommands(
  parts: ApiParts,
  commands: SearchCommands & Pick<Runner, 'place'> & Pick<Api, 'run.delete'>,
): Pick<Api, CapacityCommand | 'run.delete'> & Pick<Runner, 'search'> {
  let current: { search: CapacitySearch; load: SearchRun } | null = null

  const stored = (): Promise<CapacityView[]> => storedSearches(parts.settings)
  const ended = async (id: string): Promise<CapacityView> => {
    const view = [current?.search.view, ...(await stored())].find((one) => one?.id === id && one.status !== 'running')
    if (view === undefined) throw new AppError('not-found', msg('capacity.unknown', { id }))
    return view
  }
  const change = searchChanger(parts.settings)
  const save = (view: CapacityView): Promise<void> =>
    change((all) => [view, ...all.filter(({ id }) => id !== view.id)].slice(0, KEPT))

  const start: Runner['search'] = async (input, given) => {
    const prepared = await commands.place(withSearchPeak(given, input))
    const saved = enabledSpec((await existing(parts.tasks, input.id)).spec)
    if (current !== null) throw new AppError('conflict', msg('capacity.running'), { hint: msg('capacity.stopFirst') })
    const id = parts.newId()
    const plan = planOf(id, prepared.spec, input)
    // The task of the search is made from the stored one, so that no secret of the environment stays in it.
    const load = new SearchRun(parts, commands, { ...prepared, spec: plan.spec, saved: named(saved, id, input) })
    const about = describe(id, prepared, plan, input)
    const { fromRate: from, ceiling } = input
    const search = new CapacitySearch({ plan, from, ceiling, about, load, save, onChange: parts.publishCapacity })
    current = { search, load }
    parts.continueInBackground(
      search
        .run()
        .then(() => undefined)
        .catch((error: unknown) => process.emitWarning(error as Error))
        .finally(() => {
          current = null
          parts.publishCapacity(search.view)
        }),
    )
    return search.view
  }

  return {
    search: start,
    'capacity.start': async (input) => start(input, await prepareStored(parts, parts, input)),
    'capacity.stop': async ({ id }) => {
      if (current?.search.view.id !== id) throw new AppError('not-found', msg('capacity.notRunning', { id }))
      await current.load.stop()
      return {}
    },
    'capacity.report': async ({ id, baseline, language = 'en' }) => {
      const [view, before] = [await ended(id), baseline === undefined ? undefined : await ended(baseline)]
      const fileName = `${fileNameOf(view.taskName)}-${searchKind(view)}-${before ? 'comparison-' : ''}${id.slice(-8)}.html`
      return { text: await parts.exportSearch(view, language, before), mediaType: 'text/html', fileName }
    },
    'run.delete': async (input) => {
      await commands['run.delete'](input)
      return change((all) => withoutDeleted(all, input.id, parts.tasks)).then(() => ({}))
    },
    'capacity.list': async () => {
      const running = current?.search.view
      return [...(running === undefined ? [] : [running]), ...(await stored()).filter(({ id }) => id !== running?.id)]
    },
  }
}

/** Returns the function that changes the stored searches, one change after another. It does not reject. */
function searchChanger(
  settings: ApiParts['settings'],
): (change: (all: CapacityView[]) => CapacityView[] | Promise<CapacityView[]>) => Promise<void> {
  let last = Promise.resolve()
  return (change) =>
    (last = last
      .then(async () => {
        const all = await storedSearches(settings)
        const kept = await change(all)
        if (kept !== all) await settings.setSetting(SEARCHES_SETTING, JSON.stringify(kept))
      })
      .catch((error: unknown) => process.emitWarning(error as Error)))
}

/** A search is deleted with its last level. */
async function withoutDeleted(all: CapacityView[], runId: string, tasks: ApiParts['tasks']): Promise<CapacityView[]> {
  const search = all.find(({ holds }) => holds.some((hold) => hold.runId === runId))
  if (search === undefined) return all
  const runs = await Promise.all(search.holds.map((hold) => tasks.run(hold.runId)))
  return runs.every((run) => run === null) ? all.filter((one) => one !== search) : all
}

/** Throws AppError `bad-input` if the load cannot be steady, or users would have to share their accounts. */
function planOf(id: string, task: TaskSpec, input: CapacityInput): SearchPlan {
  const { by, holdMs = DEFAULT_HOLD_MS } = input
  if (workloadsIn(task).some(({ spec }) => momentsIn(spec.flow).length > 0))
    throw new AppError('bad-input', flowMsg('moment.inSearch'), { hint: flowMsg('moment.disable') })
  const plan = searchPlan(task, by)
  if (workloadsIn(plan.spec).some(({ spec }) => mayStay(spec) && !isClosed(spec.load)))
    throw new AppError('bad-input', msg('capacity.staysAtRate'))
  const duration = formatDuration(Math.max(FIRST_LEVEL_WITHIN_MS, holdMs))
  const spec = withLoads(named(plan.spec, id, input), (own) => ({ ...own, load: { ...own.load, duration } }))
  const problems = userRowProblems(
    spec,
    workloadsIn(spec).map((one) => one.spec),
  )
  if (problems.length > 0) throw new AppError('bad-input', msg('capacity.needsUsers'), { problems })
  return { ...plan, spec }
}

function named(spec: TaskSpec, id: string, input: CapacityInput): TaskSpec {
  return { ...spec, name: `${spec.name} · ${searchKind(input)}`.slice(0, 200), tags: { ...spec.tags, capacity: id } }
}

function describe(id: string, prepared: PreparedTask, plan: SearchPlan, input: CapacityInput): SearchParts['about'] {
  const { spec, environment } = prepared
  const notes = notesOnPlan(spec, plan)
  return {
    id,
    taskId: input.id,
    taskName: spec.name,
    ...(environment !== undefined && { environment }),
    target: maskUrl(mainRequest(spec).url),
    preparation: preparationOf(prepared),
    by: plan.by,
    ...(plan.by === 'users' && { visits: visitTexts(plan.spec) }),
    ...(input.levels === undefined
      ? !plan.isGuess && { planned: plan.level / scaleOf(spec) }
      : { levels: input.levels }),
    unit: rateUnit(spec),
    ...countedIn(spec),
    ...(input.shownPer !== undefined && { shownPer: input.shownPer }),
    thresholds: writtenThresholds(plan.spec),
    holdMs: input.holdMs ?? DEFAULT_HOLD_MS,
    startedAt: Date.now(),
    ...(notes.length > 0 && { notes }),
  }
}
