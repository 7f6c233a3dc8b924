import { expect, test } from 'vitest'
import { ref } from 'vue'
import { createTextEdit } from '../../../../src/renderer/src/editor/code/text-edit.ts'
import { lineFinder } from '../../../../src/renderer/src/editor/code/yaml-lines.ts'

function editing(whileWriting = (): void => {}) {
  const task = ref('rate: 1')
  const edit = createTextEdit({
    read: () => task.value,
    async write(text) {
      if (text.includes('?')) return [{ path: 'rate', message: 'No number.' }]
      whileWriting()
      task.value = text.trim()
      return []
    },
  })
  return { task, edit }
}

test('a valid text changes the task, and stays as typed until the task changes again', async () => {
  const { task, edit } = editing()
  edit.text = 'rate: 2 '
  expect([await edit.apply(), task.value, edit.text]).toEqual([true, 'rate: 2', 'rate: 2 '])
  task.value = 'rate: 3'
  expect(edit.text).toBe('rate: 3')
})

test('an invalid text is kept, and replaces later changes of the task only on request', async () => {
  const { task, edit } = editing()
  edit.text = 'rate: ?'
  expect([await edit.apply(), task.value, edit.problems.length]).toEqual([false, 'rate: 1', 1])
  task.value = 'rate: 3'
  edit.text = 'rate: 2'
  expect([await edit.apply(), task.value, edit.isOutdated]).toEqual([false, 'rate: 3', true])
  expect([await edit.apply(true), task.value, edit.problems]).toEqual([true, 'rate: 2', []])
})

test('what is typed during a save is not lost', async () => {
  const { task, edit } = editing((): void => void (edit.text = 'rate: 25'))
  edit.text = 'rate: 2'
  expect([await edit.apply(), await edit.apply(), task.value]).toEqual([false, true, 'rate: 25'])
})

test('a problem is at the line of its field, or of the nearest parent', () => {
  const lineOf = lineFinder(
    '# shop\r\nscenarios:\r\n  a b:\r\n    steps:\r\n      - name: x\r\n      - name: y\r\n        weight: z\r\n',
  )
  const steps = 'scenarios["a b"].steps'
  expect([`${steps}[1].weight`, `${steps}[0].request.url`, 'load', 'line 3'].map(lineOf)).toEqual([7, 5, 1, 3])
})
