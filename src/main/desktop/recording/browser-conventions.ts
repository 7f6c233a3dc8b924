import type { Input, Rectangle } from 'electron'

/**
 * What the windows of a recording do as a browser would: where they open, and what their keys do. Needs no Electron.
 */

const USUAL = { width: 1280, height: 860 }
/** Leaves room for the toolbar's buttons and a part of the address. */
const SMALLEST = { width: 240, height: 144 }
/** A new window lies this far from its opener, so that the user sees both. */
const OFFSET_PX = 40

/**
 * The place of a window of a recording: as the site has asked for it, but on the screen.
 * @param opener the window that it is opened from.
 */
export function boundsOf(asked: Partial<Rectangle>, opener: Rectangle, screen: Rectangle): Rectangle {
  const width = between(SMALLEST.width, asked.width ?? USUAL.width, screen.width - OFFSET_PX)
  const height = between(SMALLEST.height, asked.height ?? USUAL.height, screen.height - 2 * OFFSET_PX)
  const place = (axis: 'x' | 'y', room: number): number => {
    const last = screen[axis] + room
    const beside = opener[axis] + OFFSET_PX <= last ? opener[axis] + OFFSET_PX : screen[axis]
    return between(screen[axis], asked[axis] ?? beside, last)
  }
  return { width, height, x: place('x', screen.width - width), y: place('y', screen.height - height) }
}

/** Reads the third argument of `window.open()`. @param toolbar its height is added to that of the page. */
export function askedBounds(features: string, toolbar: number): Partial<Rectangle> {
  const names = { x: 'left|screenX', y: 'top|screenY', width: 'width|innerWidth', height: 'height|innerHeight' }
  return Object.fromEntries(
    Object.entries(names).flatMap(([name, written]) => {
      const value = new RegExp(`\\b(?:${written})\\s*=\\s*(-?\\d+)`, 'i').exec(features)?.[1]
      return value === undefined ? [] : [[name, Number(value) + (name === 'height' ? toolbar : 0)]]
    }),
  )
}

function between(lowest: number, value: number, highest: number): number {
  return Math.max(lowest, Math.min(value, highest))
}

export type KeyCommand = 'back' | 'forward' | 'reload' | 'address' | 'close'

const EVERYWHERE: Record<string, KeyCommand> = {
  f5: 'reload',
  'mod+f5': 'reload',
  'mod+r': 'reload',
  'mod+l': 'address',
  'mod+w': 'close',
  browserback: 'back',
  browserforward: 'forward',
  browserrefresh: 'reload',
}
/** There, Alt with an arrow moves the cursor by a word. */
const ON_MAC: Record<string, KeyCommand> = { ...EVERYWHERE, 'mod+[': 'back', 'mod+]': 'forward' }
const ELSEWHERE: Record<string, KeyCommand> = {
  ...EVERYWHERE,
  'alt+arrowleft': 'back',
  'alt+arrowright': 'forward',
  'alt+d': 'address',
}

/** What a key does in the browsers of this system. Undefined for keys that belong to the page. */
export function commandOfKey(
  { type, key, control, meta, alt, shift }: Pick<Input, 'type' | 'key' | 'control' | 'meta' | 'alt' | 'shift'>,
  isMac: boolean,
): KeyCommand | undefined {
  const pressed = `${(isMac ? meta : control) ? 'mod+' : ''}${alt ? 'alt+' : ''}${key.toLowerCase()}`
  const command = (isMac ? ON_MAC : ELSEWHERE)[pressed]
  return type === 'keyDown' && (!shift || command === 'reload') ? command : undefined
}
