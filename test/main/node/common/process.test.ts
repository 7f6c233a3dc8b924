import { describe, expect, test } from 'vitest'
import { DuplicateIdDetector } from '../../../../src/main/node/common/process.ts'

const OLDER = '01KCR0000000000000000000AA'
const YOUNGER = '01KCR1111111111111111111AA'

/**
 * Returns what the detector reports each second for the process `boot`. `others`: heartbeats of another process with
 * the same node id, by second.
 */
function standings(
  boot: string,
  others: Record<number, { boot: string; beat: number } | undefined>,
  seconds = 6,
): string[] {
  const detector = new DuplicateIdDetector(boot)
  return Array.from({ length: seconds }, (_, second) => {
    const other = others[second]
    return detector.check(
      { now: second * 1000, other: other === undefined ? null : { nodeId: 'a', at: second * 1000 - 500, ...other } },
      second * 1000,
    )
  })
}

describe('a process with a node id that another process also uses', () => {
  test('pauses after the first heartbeat of the other process, and stops after the second', () => {
    expect(standings(OLDER, { 1: { boot: YOUNGER, beat: 1 }, 2: { boot: YOUNGER, beat: 2 } }, 3)).toEqual([
      'sole',
      'unsure',
      'taken',
    ])
  })

  test('continues if it is the newer one', () => {
    expect(standings(YOUNGER, { 1: { boot: OLDER, beat: 8 }, 2: { boot: OLDER, beat: 9 } }, 4)).toEqual([
      'sole',
      'sole',
      'sole',
      'sole',
    ])
  })

  test('continues after a late heartbeat of its previous process, and ignores heartbeats from before its start', () => {
    expect(standings(OLDER, { 0: { boot: YOUNGER, beat: 8 } }, 2)).toEqual(['sole', 'sole'])
    expect(standings(OLDER, { 1: { boot: YOUNGER, beat: 9 } })).toEqual([
      'sole',
      'unsure',
      'unsure',
      'unsure',
      'sole',
      'sole',
    ])
  })

  test('ignores a heartbeat of its previous process in an older copy of the cluster state', () => {
    const detector = new DuplicateIdDetector(OLDER)
    detector.check({ now: 10_000, other: null }, 0)
    expect(detector.check({ now: 11_000, other: { nodeId: 'a', boot: YOUNGER, beat: 3, at: 4000 } }, 1000)).toBe('sole')
  })
})
