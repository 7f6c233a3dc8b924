import { expect, test } from 'vitest'
import { STARTS, type Call } from './stage-faults.ts'
import { injectAtEachCall } from './stage-points.ts'

/** With `STAGE_FAULTS=all`, every kind of start gets the faults at every call, which takes some minutes. */
const isAll = process.env['STAGE_FAULTS'] === 'all'
const OF_STAGES: ReadonlySet<string> = new Set(['change', 'openRun', 'closeRun'])

/** After a write that moves the run to another stage, also its answer is lost. */
const isEndOfStage = ({ name, isExecuted }: Call): boolean => isExecuted && OF_STAGES.has(name)
const isAnyCall = (call: Call): boolean => !call.isExecuted || isEndOfStage(call)

test.for(Object.entries(STARTS))(
  '%s ends in time and with one teardown, whenever Redis or a node fails',
  { timeout: 1_200_000 },
  async ([name, starting]) => {
    const isWhole = isAll || name === 'a command with steps'
    const { broken, ...figures } = await injectAtEachCall(starting, isWhole ? isAnyCall : isEndOfStage)
    if (isAll) console.log(name, figures)
    expect(broken).toEqual([])
    expect(figures.count).toBeGreaterThan(isWhole ? 600 : 30)
  },
)
