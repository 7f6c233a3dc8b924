import { distinctNames } from '../../../shared/cluster/node-names.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import type { TaskPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import { fractionOf, openedRun, participantOf, runEvent, type ActiveRunState } from '../run/active-run-state.ts'
import type { Round } from '../run/round.ts'
import { withoutPhase } from '../../../shared/task/running/unsupported.ts'

/**
 * Creates the state of a new run. Divides its load among the usable nodes, and adds an event for each node that is too
 * old for the task. Throws AppError `bad-input` if the load has no end, or if no node may execute any of it.
 */
export function firstStateOf({ scenario, task, numberings }: TaskPart, wholeId: string, round: Round): ActiveRunState {
  const opened = openedRun(task, task.runId ?? wholeId, round.now)
  const scenarioOf = scenario === null ? {} : { scenarioOf: { runId: wholeId, name: scenario } }
  const required = task.requiredWorkers?.runId === wholeId ? { requiredWorkers: task.requiredWorkers } : {}
  const hasOlderNodes = round.usable().some(({ protocol }) => protocol.minor < 3)
  const planned = hasOlderNodes ? withoutPhase(opened.load) : opened.load
  const load = numberings ? { ...planned, numberings: numberings(hasOlderNodes) } : planned
  const state = { ...opened, ...required, load, run: { ...opened.run, ...scenarioOf } }
  const missingFeatures = round.tooOldFor(task.spec, load)
  const nodes = round.usable().filter((node) => !missingFeatures.has(node))
  const tooOld = [...missingFeatures]
  if (tooOld.length > 0 && nodes.length === 0)
    throw new AppError('bad-input', msg('run.nodesTooOld', { feature: tooOld[0]![1] }))
  const shares = round.firstShares(nodes, state)
  const names = distinctNames(nodes)
  const participants = nodes
    .map(({ id, boot }, index) => participantOf({ id, boot, name: names.get(id)! }, shares[index] ?? [], round.now))
    .filter((participant) => fractionOf(participant) > 0)
  if (participants.length === 0) throw new AppError('bad-input', msg('run.noCapacity'))
  const events = tooOld.map(([{ name }, feature]) =>
    runEvent(0, 'node-lost', { node: name, share: 0 }, msg('node.tooOld', { feature })),
  )
  return { ...state, participants, dividedAmong: participants.length, events: [...state.events, ...events] }
}
