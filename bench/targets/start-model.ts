import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Summary } from '../../src/shared/results/summary.ts'
import { measuredFigure } from '../../test/support/scripted-answers.ts'
import { inRepository } from '../bench-context.ts'
import { end, startOn } from '../started.ts'

export interface ComparedFigure {
  name: string
  measured: number
  truth: number
}

export interface Model {
  url: string
  pid: number
  /** Holds the result of a run against what the server has done since the last call. */
  compare(summary: Summary): Promise<ComparedFigure[]>
  stop(): Promise<void>
}

export async function startModel(core: number): Promise<Model> {
  const server = startOn(core, [process.execPath, inRepository('bench', 'targets', 'model.ts')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [port] = (await once(createInterface(server.stdout!), 'line')) as [string]
  const url = `http://127.0.0.1:${port}`
  return {
    url,
    pid: server.pid ?? 0,
    async compare({ stream, ledger }) {
      const figures = (await (await fetch(`${url}/truth`)).json()) as Record<string, number>
      return Object.entries(figures).map(([name, truth]) => ({
        name,
        measured: measuredFigure(stream, ledger.failed, name),
        truth,
      }))
    },
    stop: () => end(server),
  }
}
