import { namesText } from '../../../shared/cluster/node-names.ts'
import type { NodeRow } from '../../../shared/contract/contract.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import type { Text } from '../../../shared/messages/message.ts'
import { parentOfPart } from '../../../shared/task/scenarios/scenario-parts.ts'

export interface SharedWorkersParts {
  isOwn: (runId: string) => boolean
  /** The name of a live run; undefined while this process does not know the run. */
  nameOf: (runId: string) => string | undefined
  /** @param now for the notice. @param afterwards for the result of the own run. */
  tell: (runId: string, now: Text, afterwards: Text) => void
}

/**
 * Finds other runs on the nodes that send the runs of this process, and tells of each once. Every tester's process
 * does so for itself, so it works with masters of all releases.
 */
export class SharedWorkers {
  readonly #parts: SharedWorkersParts
  readonly #told = new Set<string>()

  constructor(parts: SharedWorkersParts) {
    this.#parts = parts
  }

  read(rows: readonly NodeRow[]): void {
    const { isOwn, nameOf, tell } = this.#parts
    const pairs = rows.flatMap((row) => {
      const runs = runsSentBy(row)
      return runs
        .filter(isOwn)
        .flatMap((own) => runs.filter((other) => other !== own).map((other) => ({ own, other, node: row.info })))
    })
    for (const [key, shared] of Map.groupBy(pairs, ({ own, other }) => `${own} ${other}`)) {
      const { own, other } = shared[0]!
      const name = nameOf(other)
      if (name === undefined || this.#told.has(key)) continue
      this.#told.add(key)
      const about = { name, runId: other.slice(-8), names: namesText(shared.map(({ node }) => node)) }
      tell(own, msg('start.sharingWorkers', about), msg('start.sharedWorkers', about))
    }
  }
}

function runsSentBy({ info, state }: NodeRow): string[] {
  const sent =
    state === 'lost' ? [] : info.work.filter(({ phase, problem }) => phase === 'run' && problem === undefined)
  return [...new Set(sent.map(({ runId }) => parentOfPart(runId)?.id ?? runId))]
}
