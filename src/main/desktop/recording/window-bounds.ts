import type { Rectangle } from 'electron'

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
