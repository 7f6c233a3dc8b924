import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import type { ClusterState } from '../../src/main/backend/cluster-state.ts'
import { TURN_TIMES } from '../../src/shared/cluster/limit-turns.ts'
import type { SentinelsUnderTest } from './sentinel-state.contract.ts'

/** Tests that every counter of rate limits must pass. */
export function describeLimitTurns(name: string, open: () => Promise<SentinelsUnderTest>): void {
  describe(`the turns of a rate limit in ${name}`, () => {
    let subject: SentinelsUnderTest
    let cluster: ClusterState
    beforeEach(async () => {
      subject = await open()
      cluster = subject.cluster
    })
    afterEach(() => subject.close())

    const asked = { key: 'run:api', boot: 'a', size: 0.5, count: 2, originMs: 0.25, from: 0, step: 1, maxStep: 9 }

    test('gives each turn once, and none before the position that is asked for', async () => {
      expect(await cluster.takeTurns({ ...asked, from: 0.1 })).toEqual({
        originMs: 0.25,
        count: 2,
        first: 0.1,
        step: 1,
      })
      expect(await cluster.takeTurns({ ...asked, boot: 'b' })).toMatchObject({ count: 2, first: 2.1 })
      expect(await cluster.takeTurns({ ...asked, from: 1e9 / 3 })).toMatchObject({ first: 1e9 / 3 })
      expect(await cluster.takeTurns({ ...asked, key: 'run:other' })).toMatchObject({ first: 0 })
    })

    test('tells a node the start that the first one has chosen', async () => {
      await cluster.takeTurns({ ...asked, count: 0, originMs: 7 })
      await cluster.takeTurns(asked)
      expect(await cluster.takeTurns({ ...asked, originMs: 3000 })).toMatchObject({ originMs: 0.25, count: 0 })
    })

    test('leaves a silent node its part', async () => {
      await cluster.takeTurns({ ...asked, size: 0.75, count: 0 })
      await subject.pass(TURN_TIMES.silentMs + 50)
      expect(await cluster.takeTurns({ ...asked, boot: 'b' })).toMatchObject({ step: 4 })
      await cluster.takeTurns({ ...asked, size: 0, count: 0 })
      expect(await cluster.takeTurns({ ...asked, boot: 'b' })).toMatchObject({ first: 8, step: 1 })
    })

    test('gives the part of a node to the others once its lease must have ended', async () => {
      await cluster.takeTurns({ ...asked, size: 1, count: 0 })
      await subject.pass(TURN_TIMES.lostMs - 50)
      expect(await cluster.takeTurns({ ...asked, boot: 'b' })).toMatchObject({ count: 0 })
      await subject.pass(100)
      expect(await cluster.takeTurns({ ...asked, boot: 'b' })).toMatchObject({ count: 2, step: 1 })
    })
  })
}
