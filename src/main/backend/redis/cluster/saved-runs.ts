import type { Run } from '../../../../shared/results/run.ts'
import type { ScenariosState } from '../../../../shared/results/scenarios/scenarios-state.ts'
import { parseRunState, type RunState } from '../../../../shared/results/verdict/run-state.ts'
import type { Summary } from '../../../../shared/results/summary.ts'
import { partId } from '../../../../shared/task/scenarios/scenario-parts.ts'
import type { SavedRunReader } from '../../saved-run.ts'
import type { Vault } from '../envelopes/envelopes.ts'
import { Journal, type Replica } from './journal.ts'
import { script } from '../link/script.ts'
import { stateShape } from '../envelopes/shapes.ts'
import { replyList, replyText, type RedisSpace } from '../link/space.ts'
import { scenarioNames } from '../../../../shared/task/parts.ts'

/** Reads what the master has saved of a run and of its scenarios. It keeps that, and fetches only the changes. */
export class RedisSavedRun implements SavedRunReader {
  readonly #space: RedisSpace
  readonly #vault: Vault
  readonly #runId: string
  readonly #scenarios: { name: string; id: string }[]
  /** A text is a state that was stored as a whole. */
  readonly #states = new Map<string, Replica | string>()

  constructor(space: RedisSpace, vault: Vault, { id, spec }: Pick<Run, 'id' | 'spec'>) {
    this.#space = space
    this.#vault = vault
    this.#runId = id
    this.#scenarios = scenarioNames(spec).map((name, index) => ({ name, id: partId(id, index) }))
  }

  async update(): Promise<void> {
    const ids = [this.#runId, ...this.#scenarios.map(({ id }) => id)]
    const known = ids.map((id) => this.#states.get(id)).map((one) => (typeof one === 'string' ? undefined : one))
    const positions = ids.flatMap((id, i) => [id, known[i]?.id ?? '', known[i]?.last ?? 0])
    const replies = replyList(await this.#space.aside.run(states, positions))
    ids.forEach((id, i) => {
      const reply = replies[i]
      const state = Array.isArray(reply)
        ? new Journal(this.#vault, 'state', id).read(reply, known[i])
        : this.#vault.open<string>('state', `state/${id}`, replyText(reply), stateShape)
      if (state !== null) this.#states.set(id, state)
    })
  }

  state(): string | null {
    const state = this.#withScenarios()
    return state && JSON.stringify(state)
  }

  #withScenarios(): RunState | ScenariosState | null {
    const whole: (RunState & Partial<ScenariosState>) | null = this.#parsed(this.#runId)
    if (whole === null || this.#scenarios.length === 0) return whole
    // The state of the whole run has only the scenarios that have ended.
    const scenarios = this.#scenarios.map(({ name, id }) => {
      const ended = whole.scenarios?.find((scenario) => scenario.name === name)
      const state: (RunState & { summary?: Summary }) | null = ended === undefined ? this.#parsed(id) : null
      return ended ?? (state && { name, state, ...(state.summary && { summary: state.summary }) })
    })
    return scenarios.every((scenario) => scenario !== null) ? { ...whole, scenarios } : null
  }

  #parsed(id: string): RunState | null {
    const state = this.#states.get(id)
    return state === undefined ? null : parseRunState(typeof state === 'string' ? state : JSON.stringify(state.value))
  }
}

/**
 * Returns what a reader lacks of the saved states of some runs.
 *
 * KEYS 1 prefix
 * ARGV triples: run · id and last entry of the caller's journal
 * returns {the reply of `journal` | the state's envelope | '', …}
 */
const states = script(
  'states',
  `
local found = {}
for i = 1, #ARGV, 3 do
  local key = P .. 'agg:' .. ARGV[i]
  found[#found + 1] = journal(key, 'state', ARGV[i + 1], ARGV[i + 2]) or redis.call('HGET', key, 'state') or ''
end
return found
`,
)
