import { expect, test } from 'vitest'
import { Envelopes, Vault } from '../../../../src/main/backend/redis/envelopes/envelopes.ts'
import { nodeShape } from '../../../../src/main/backend/redis/envelopes/shapes.ts'
import { faultOf, MutatedEnvelopes } from '../../../support/mutated-envelopes.ts'

/** `test/fuzz/envelope.fuzz.ts` checks a million. */
test('20,000 mutated envelopes are either accepted or refused, without another error', () => {
  const envelopes = new MutatedEnvelopes(20261126)
  let accepted = 0
  for (let count = 0; count < 20_000; count += 1) {
    const verdict = envelopes.next()
    const fault = faultOf(verdict)
    if (fault !== null) throw new Error(`${fault}: ${JSON.stringify(verdict.text)}`)
    if (verdict.opened !== null) accepted += 1
  }
  expect(accepted).toBeGreaterThan(200) // unknown fields and other values, which a newer version might write
  expect(accepted).toBeLessThan(10_000)
})

test('refused entries are reported once per source, with an alarm at the 10th and the 100th', () => {
  const notices: string[] = []
  const vault = new Vault(new Envelopes('secret', 'ns'), (text, level = 'warn') => notices.push(`${level}: ${text}`))
  const forged = new Envelopes('another secret', 'ns').seal('node', 'nodes/a', {})
  for (let count = 0; count < 9; count += 1) vault.open('node', 'nodes/a', forged, nodeShape)
  expect(notices).toEqual([expect.stringMatching(/^warn: A node in Redis \(nodes\/a\) was ignored/)])
  vault.open('node', 'nodes/a', forged, nodeShape)
  expect(notices[1]).toMatch(/^bad: 10 entries in Redis were rejected so far\. .* Check who can access that Redis\.$/)
  for (let count = 0; count < 90; count += 1) vault.open('node', 'nodes/a', forged, nodeShape)
  expect([notices.length, notices[2]]).toEqual([3, expect.stringContaining('100 entries in Redis were rejected')])
})
