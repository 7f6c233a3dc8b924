import '../../shared/locales/load-chinese.ts'
import { textsFor } from '../../shared/locales/translate.ts'
import { shareableSpec } from '../../shared/task/secrets/mask-spec.ts'
import { withoutRepeatedScenario } from '../../shared/task/scenarios/scenarios.ts'
import { taskCommand } from '../../shared/task/commands/task-command.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { isForCurl, toCurl } from '../../shared/task/commands/to-curl.ts'
import script from './client/main.ts?script'
import { htmlDocument } from './html-document.ts'
import { reportBody } from './page/body.ts'
import { packReport, type PlannedLoad, type ReportInput, type TaskTexts } from './page/data.ts'
import { viewReport } from './page/view.ts'
import { notesOf } from '../../shared/results/outcome.ts'
import { reachedLoad } from '../../shared/overview/reached-load.ts'
import { progressOf } from '../../shared/results/views/reached-level.ts'
import type { Summary } from '../../shared/results/summary.ts'
import { activeUsers } from '../../shared/charts/active-users.ts'
import { variantName } from '../../shared/task/load/load-variant.ts'
import { withWrittenLoads } from '../../shared/task/load/written-load.ts'

/** Renders a run as a single HTML file. */
export function renderReport(input: ReportInput): string {
  const { scenarios = [], diagnosis } = input.summary
  const parts = [input.summary, ...scenarios]
  const sentences = [
    ...[...parts, ...(diagnosis?.findings ?? [])].map(({ sentence }) => sentence),
    variantName(input.summary.run),
    ...(input.baseline?.warnings ?? []),
  ]
  const failures = parts.flatMap(({ errors }) => errors.flatMap((group) => [group, ...group.samples]))
  const fields = [...failures, ...parts.flatMap(notesOf), ...input.summary.health.problems].flatMap(({ messages }) =>
    Object.values(messages ?? {}),
  )
  const data = packReport(input, textsFor([...sentences, ...fields]))
  const view = viewReport(data)
  return htmlDocument({
    language: data.language,
    title: view.words('report.title', { name: data.summary.run.name }),
    version: data.summary.version,
    body: reportBody(view),
    data,
    script,
  })
}

export function plannedLoad(summary: Summary, spec: TaskSpec): PlannedLoad {
  const progress = progressOf(summary)
  return {
    load: reachedLoad(spec, progress),
    users: activeUsers(summary.points, spec, undefined, progress.scenarios, progress),
  }
}

/**
 * The task as YAML, as a cURL command and as a Stampede command. The cURL command is null if curl cannot express the
 * task, for example if it has steps or uses a WebSocket.
 */
export async function taskTexts(spec: TaskSpec): Promise<TaskTexts> {
  const { stringify } = await import('yaml')
  const shown = shareableSpec(spec)
  return {
    yaml: stringify(withWrittenLoads(withoutRepeatedScenario(shown)), { lineWidth: 0, aliasDuplicateObjects: false }),
    curl: isForCurl(spec) ? orNull(() => toCurl(shown)) : null,
    command: taskCommand(shown),
  }
}

/** A masked URL may be invalid, and then there is no cURL command. */
function orNull(write: () => string): string | null {
  try {
    return write()
  } catch {
    return null
  }
}
