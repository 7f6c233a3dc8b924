import { expect } from 'vitest'
import { executeOnce } from '../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../src/main/record/recorded-task.ts'
import { withRunValues } from '../../src/main/task-files/prepare-run.ts'
import { withDataFiles } from '../../src/shared/imports/data-files.ts'
import type { Visitor } from './visitor.ts'

/**
 * Turns ada's recorded visit into a task, and runs it as bob. `other` is the user who replays the visit to find its
 * dynamic values; by default ada again.
 */
export async function playAsBob({ har }: Visitor, other?: string) {
  const credentials = other === undefined ? null : { name: other, password: `${other}-secret` }
  const recorded = taskOf(await correlateRecording(readRecording(har), { credentials, play: createPlayer() }))
  expect(recorded.different).toEqual([])
  const users = [{ name: 'users.csv', text: 'name,password\nbob,bob-secret\n' }]
  const { steps } = await executeOnce(withRunValues(withDataFiles(recorded.spec, users)), [])
  expect(steps!.filter(({ ok }) => !ok)).toEqual([])
  return recorded
}
