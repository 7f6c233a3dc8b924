import type { TaskSpec } from '../../../shared/task/task.ts'
import { scenarioNamed, scenariosOrTask } from '../../../shared/task/parts.ts'

/**
 * The page on which the visit of a task or scenario begins, on the server that a run would use.
 * @param servers those of the task in the selected environment.
 */
export function startAddress(task: TaskSpec, scenario: string, servers: readonly string[]): string | undefined {
  const { steps = [], request = task.request } = scenarioNamed(task, scenario) ?? scenariosOrTask(task)[0]![1]
  const first = steps.find(({ once }) => once === 'user') ?? steps.find(({ once }) => once === undefined)
  const { method, url } = first?.request ?? request
  const [, origin = '', path = ''] = /^((?:https?:\/\/)?[^/?#]*)(.*)$/s.exec(url) ?? []
  const server = servers.includes(origin) ? origin : (servers.find((one) => /^https?:/.test(one)) ?? origin)
  if (!/^https?:\/\/[^{]+$/.test(server)) return undefined
  return method === 'GET' && !path.includes('{{') ? server + path : `${server}/`
}
