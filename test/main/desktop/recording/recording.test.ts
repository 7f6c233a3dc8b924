import { expect, test } from 'vitest'
import { askedBounds, boundsOf, commandOfKey } from '../../../../src/main/desktop/recording/browser-conventions.ts'

test.each([
  [{ key: 'ArrowLeft', alt: true }, 'back', undefined],
  [{ key: '[', meta: true }, undefined, 'back'],
  [{ key: 'R', control: true, shift: true }, 'reload', undefined],
  [{ key: 'l', meta: true }, undefined, 'address'],
  [{ key: 'F5' }, 'reload', 'reload'],
  [{ key: 'F5', type: 'keyUp' }, undefined, undefined],
  [{ key: 'r' }, undefined, undefined],
  // AltGr, with which some keyboards type letters.
  [{ key: 'l', control: true, alt: true }, undefined, undefined],
])('the key %j means %s, and on macOS %s', (key, usual, onMac) => {
  const input = { type: 'keyDown', control: false, meta: false, alt: false, shift: false, ...key }
  expect([commandOfKey(input, false), commandOfKey(input, true)]).toEqual([usual, onMac])
})

test.each([
  ['width=400, height=300', { x: 40, y: 40, width: 400, height: 344 }],
  ['popup,innerWidth=500,innerHeight=500,left=200,top=100', { x: 200, y: 100, width: 500, height: 544 }],
  ['width=1,height=1,left=-900,top=9000', { x: 0, y: 624, width: 240, height: 144 }],
  ['', { x: 40, y: 40, width: 1280, height: 688 }],
])('a window with the features "%s" fits on a small screen', (features, bounds) => {
  const screen = { x: 0, y: 0, width: 1366, height: 768 }
  expect(boundsOf(askedBounds(features, 44), screen, screen)).toEqual(bounds)
})
