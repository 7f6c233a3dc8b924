import type { RunView } from '../../../shared/results/run.ts'
import { viewWithoutResults } from '../../../shared/results/views/run-view.ts'
import { Edition } from '../../../shared/changes/edition.ts'
import type { Vault } from './envelopes.ts'
import { Journal, type Written } from './journal.ts'

/** What a commit changes in the hash of its run. */
export interface HashUpdate {
  /** Whether all fields that the hash had are deleted first. */
  replaces: boolean
  fields: [field: string, value: string][]
  removed: string[]
}

/** The journals of a run, as its master has written them. */
export interface RunJournals {
  state: Written
  view: Written
  lastView: Edition<RunView>
}

/**
 * The field `state` beside journals. Masters of earlier releases take it for a run that has lost its scenario, or has
 * ended. So they abort the task and delete the run, which no later master must resume then.
 */
const NOT_CONTINUABLE = JSON.stringify({
  run: { spec: { scenarios: { missing: {} } } },
  active: { run: { endedAt: 0 } },
  collector: { taken: {} },
  scenarios: [],
})

/**
 * Adds a state and a view to the journals of a run, or begins new ones. The field `view` then has only the run, whose
 * status is read by commands of earlier releases.
 */
export function journalUpdate(
  vault: Vault,
  { runId, state, view }: { runId: string; state: Edition; view: RunView },
  before: RunJournals | undefined,
): HashUpdate & { journals: RunJournals } {
  const [states, views] = [new Journal(vault, 'state', runId), new Journal(vault, 'view', runId)]
  const lastView = new Edition(view, before?.lastView)
  const added = before && states.add(before.state, state)
  const stateEntry = added ?? states.begin(state)
  const viewEntry = (before && added && views.add(before.view, lastView)) ?? views.begin(lastView)
  const replaces = added == null
  const fields = [...stateEntry.fields, ...viewEntry.fields]
  if (replaces) fields.push(['state', vault.seal('state', `state/${runId}`, NOT_CONTINUABLE)])
  if (replaces || lastView.value.run !== before?.lastView.value.run)
    fields.push(['view', vault.seal('view', `view/${runId}`, viewWithoutResults(view.run))])
  return {
    replaces,
    fields,
    removed: [...stateEntry.removed, ...viewEntry.removed],
    journals: { state: stateEntry.written, view: viewEntry.written, lastView },
  }
}
