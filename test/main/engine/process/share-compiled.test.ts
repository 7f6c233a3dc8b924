import { expect, test } from 'vitest'
import { shareCompiled } from '../../../../src/main/engine/process/share-compiled.ts'

/** Returns what a new process is sent. It answers with `reports`. */
function start(text, reports = []) {
  const sent = []
  const process = { send: (message) => sent.push(message), onMessage: (listener) => reports.forEach(listener) }
  shareCompiled(process, { file: 'a.js', modules: { 'a.js': text } })
  return sent
}

const COMPILED = { type: 'compiled', compiled: { modules: [] } }

test('later processes of a script get what the first has compiled, unless the text has changed', () => {
  expect([start('one', [COMPILED]), start('one'), start('two')]).toEqual([[], [COMPILED], []])
})

test('compiled code is not accepted from a process that may have executed its script', () => {
  start('three', [{ type: 'log' }, COMPILED])
  expect(start('three')).toEqual([])
})
