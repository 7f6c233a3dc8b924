import { expect, test } from 'vitest'
import { MISSING, selectJson } from '../../../../../src/main/script/api/http/select-json.ts'

const DATA = {
  name: { first: 'Tom', last: 'Anderson' },
  age: 37,
  children: ['Sara', 'Alex', 'Jack'],
  'fav.movie': 'Deer Hunter',
  friends: [
    { first: 'Dale', last: 'Murphy', age: 44, nets: ['ig', 'fb', 'tw'] },
    { first: 'Roger', last: 'Craig', age: 68, nets: ['fb', 'tw'] },
    { first: 'Jane', last: 'Murphy', age: 47, nets: ['ig', 'tw'] },
  ],
  vals: [{ a: 1, b: 'data' }, { a: 2, b: true }, { a: 3, b: false }, { a: 4, b: '0' }, { a: 5, b: null }, { a: 6 }],
}

// The examples of the documentation of GJSON.
test.each([
  ['name.last', 'Anderson'],
  ['children.0', 'Sara'],
  ['friends.1.first', 'Roger'],
  ['child*.2', 'Jack'],
  ['c?ildren.0', 'Sara'],
  ['fav\\.movie', 'Deer Hunter'],
  ['friends.#', 3],
  ['friends.#.age', [44, 68, 47]],
  ['friends.#(last=="Murphy").first', 'Dale'],
  ['friends.#(last=="Murphy")#.first', ['Dale', 'Jane']],
  ['friends.#(age>45)#.last', ['Craig', 'Murphy']],
  ['friends.#(first%"D*").last', 'Murphy'],
  ['friends.#(first!%"D*").last', 'Craig'],
  ['children.#(!%"*a*")', 'Alex'],
  ['children.#(%"*a*")#', ['Sara', 'Jack']],
  ['friends.#(nets.#(=="fb"))#.first', ['Dale', 'Roger']],
  ['vals.#(b==~true)#.a', [2]],
  ['vals.#(b==~false)#.a', [3, 4, 5, 6]],
  ['vals.#(b==~null)#.a', [5, 6]],
  ['vals.#(b!=~*)#.a', [6]],
  ['friends|0|first', 'Dale'],
  ['friends.#(last="Murphy")#|first', MISSING],
  ['friends.#(last="Murphy")#.0', []],
  ['friends.#(last="Murphy")#|0.first', 'Dale'],
  ['friends.#(last="Murphy")#.#', []],
  ['friends.#(last="Murphy")#|#', 2],
  ['children.@reverse.0', 'Jack'],
  ['name.@keys', ['first', 'last']],
  ['name.middle', MISSING],
  ['children.3', MISSING],
  ['age.x', MISSING],
  ['toString', MISSING],
])('selects %s', (path, value) => {
  expect(selectJson(DATA, path)).toEqual(value)
})

test('refuses what it cannot select', () => {
  expect(() => selectJson(DATA, '{name,age}')).toThrow('does not support')
})
